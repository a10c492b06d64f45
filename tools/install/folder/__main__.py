# Part of Raftlab, under the MIT License (see LICENSE).
"""The file `lab` starts this one in the installed package. So does a clone, for a student's folder."""

import os
import sys

# The file is started by its path, because PYTHONPATH would reach all programs that the launcher starts.
sys.path[0] = os.path.realpath(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../.."))

from tools.install.folder.workspace import open_package  # noqa: E402
from tools.launcher.routing import launch  # noqa: E402

if __name__ == "__main__":
    sys.exit(launch(open_package(), sys.argv[1:]))
