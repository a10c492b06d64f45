# Part of Raftlab, under the MIT License (see LICENSE).
"""The file `lab` starts this one in the installed package. So does a clone, for a student's folder."""

import os
import sys

# The file is started by its path, because PYTHONPATH would reach all programs that the launcher starts.
sys.path[0] = os.path.realpath(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../.."))

from handout.usage_error import exit_on_fault  # noqa: E402

if __name__ == "__main__":
    with exit_on_fault():  # the imports may already run out of memory
        from tools.install.folder.workspace import open_package
        from tools.launcher.routing import launch

        sys.exit(launch(open_package(), sys.argv[1:]))
