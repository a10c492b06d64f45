# Part of Raftlab, under the MIT License (see LICENSE).
"""./lab starts this file in a checkout, in a handout, and in the staff's unpacked source."""

import os
import sys

# The file is started by its path, because PYTHONPATH would reach all programs that the launcher starts.
sys.path[0] = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))

from handout.usage_error import exit_on_fault  # noqa: E402

if __name__ == "__main__":
    with exit_on_fault():  # the imports may already run out of memory
        from tools.launcher.routing import launch
        from tools.launcher.table import FRAMEWORK
        from tools.launcher.workspace import open_tree

        sys.exit(launch(open_tree(FRAMEWORK), sys.argv[1:]))
