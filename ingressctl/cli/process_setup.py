"""Correct the streams, variables and limits that the process inherits, before any command runs."""

import contextlib
import os
import signal
import sys
import threading
from collections.abc import Callable, Iterable, Iterator

MAX_OPEN_FILES = 1 << 20
"""Linux's default ceiling. Some runtimes allow a billion, which slows down child processes."""

_MACOS_OPEN_FILES = 10_240

TERMINATION_SIGNALS = [item for item in signal.Signals if item.name in ("SIGTERM", "SIGHUP")]
"""The signals with which a CI runner or a closed terminal ends a command."""


def prepare() -> None:
    """Prepare the process for a command."""
    _exit_on_sigterm()
    _reopen_closed_streams()
    _drop_service_links()
    _raise_open_file_limit()


@contextlib.contextmanager
def handle_signals(numbers: Iterable[int], handle: Callable[[int], object]) -> Iterator[None]:
    """Call `handle` for these signals during the block, unless they are ignored, as by nohup."""
    with contextlib.ExitStack() as stack:
        for number in numbers if threading.current_thread() is threading.main_thread() else ():
            if signal.getsignal(number) is not signal.SIG_IGN:
                previous = signal.signal(number, lambda received, _frame: handle(received))
                stack.callback(signal.signal, number, previous)
        yield


def _exit_on_sigterm() -> None:
    """Exit on SIGTERM until a server sets its own handler.

    The kernel drops a signal that a container's first process does not handle. A pod that was
    deleted while it started would therefore run until the end of its grace period.
    """
    if os.getpid() == 1:
        signal.signal(signal.SIGTERM, lambda number, _frame: os._exit(128 + number))


def _reopen_closed_streams() -> None:
    """Point a closed stdout or stderr at /dev/null.

    Some wrappers start programs without them. Printing must not fail, and a file opened later must
    not reuse their descriptors.
    """
    for name in ("stdout", "stderr"):
        if getattr(sys, name) is None:
            setattr(sys, name, open(os.devnull, "w", encoding="utf-8"))  # noqa: SIM115 - kept open


def _drop_service_links() -> None:
    """Remove the kubelet's variables that have the name of a flag's variable.

    A Service `ingressctl-gateway` sets `INGRESSCTL_GATEWAY_PORT=tcp://...` in its namespace's pods.
    """
    for name, value in list(os.environ.items()):
        is_port = name.startswith("INGRESSCTL_") and name.endswith("_PORT")
        if is_port and value.startswith(("tcp://", "udp://", "sctp://")):
            del os.environ[name]


def _raise_open_file_limit() -> None:
    """Raise the soft limit on open files to the hard limit.

    containerd 2 and most shells set 1,024, and each proxied request needs two descriptors.
    """
    if sys.platform == "win32":
        return
    import resource

    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    highest = MAX_OPEN_FILES if hard == resource.RLIM_INFINITY else min(hard, MAX_OPEN_FILES)
    # macOS can report no hard limit and still refuse a large value.
    for limit in (highest, min(highest, _MACOS_OPEN_FILES)):
        if soft == resource.RLIM_INFINITY or soft >= limit:
            return
        with contextlib.suppress(ValueError, OSError):
            resource.setrlimit(resource.RLIMIT_NOFILE, (limit, hard))
            return
