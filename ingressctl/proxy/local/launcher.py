"""Exec a program after asking the kernel to kill it when its parent exits.

This is a separate script (``python -I -S launcher.py PARENT PROGRAM ARGUMENTS``) because running
code between fork and exec is unsafe once gRPC has started threads. macOS has no parent-death
signal, so there only an orderly shutdown stops the program.
"""

import ctypes
import os
import signal
import sys

PR_SET_PDEATHSIG = 1


def main() -> None:
    """Set the parent-death signal, check that the parent is alive, and exec the program."""
    parent, program = int(sys.argv[1]), sys.argv[2]
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
        if os.getppid() != parent:
            sys.exit("the parent process exited before Envoy started")
    os.execv(program, sys.argv[2:])


if __name__ == "__main__":
    main()
