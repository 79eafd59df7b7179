"""The private user, mount, PID, network, UTS and IPC namespaces of the node.

Root inside is an unprivileged user of the machine. That matters because the kubelet sets sysctls
such as `vm.overcommit_memory` when it starts, which the machine's root would be allowed to do.
"""

import contextlib
import ctypes
import os
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from e2e.bed.prerequisites import UnavailableError
from e2e.bed.processes import ProcessExitedError

FIRST_ID = 1_000_000
"""The machine's user and group ID of the node's root."""

_CLONE_NEWNET = 0x40000000
_PREPARE = Path(__file__).with_name("prepare.sh")
_PIPES = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}


class Sandbox:
    """The namespaces. They end, with every process and mount in them, when this process does."""

    def __init__(self, *, path: str, addresses: Sequence[str]) -> None:
        """Create the namespaces. `path` is the PATH inside. Raises UnavailableError."""
        self._environment = ("env", "-i", f"PATH={path}", "HOME=/run")
        isolate = "unshare --mount --pid --net --uts --ipc --fork --kill-child --mount-proc".split()
        script = ("bash", "-c", _PREPARE.read_text(), _PREPARE.name, *addresses)
        with _create_user_namespace() as owner:
            enter = ("nsenter", f"--target={owner}", "--user")
            command = (*enter, *self._environment, *isolate, *script)
            # In our session, catatonit would make itself the terminal's foreground process group.
            self._init = subprocess.Popen(
                command, cwd="/", text=True, start_new_session=True, **_PIPES
            )
            _wait_until_ready(self._init)

    @property
    def pid(self) -> int:
        """The ID of the process that holds the namespaces."""
        return self._init.pid

    @property
    def prefix(self) -> tuple[str, ...]:
        """The command prefix that runs a program in all the namespaces."""
        return (
            *("nsenter", f"--target={self.pid}", "--user", "--mount", "--net", "--uts", "--ipc"),
            f"--pid=/proc/{self.pid}/ns/pid_for_children",
            *self._environment,
        )

    @contextlib.contextmanager
    def join_network(self) -> Iterator[None]:
        """Move this thread, and the threads and processes that it starts, to the node's network."""
        with open("/proc/thread-self/ns/net") as previous:
            with open(f"/proc/{self.pid}/ns/net") as network:
                _set_network_namespace(network.fileno())
            try:
                yield
            finally:
                _set_network_namespace(previous.fileno())

    def check(self) -> None:
        """Raise ProcessExitedError if the namespaces have ended."""
        if self._init.poll() is not None:
            raise ProcessExitedError("the first process of the node exited")

    def stop(self) -> None:
        """End the first process, after which the kernel kills all others."""
        self._init.communicate()


def give_to_node(folder: Path) -> None:
    """Make the node's root the owner of a directory and its contents."""
    for path in (folder, *folder.rglob("*")):
        os.chown(path, FIRST_ID, FIRST_ID, follow_symlinks=False)


@contextlib.contextmanager
def _create_user_namespace() -> Iterator[int]:
    """Yield the ID of a process in a new user namespace."""
    command = ("unshare", "--user", "sh", "-c", "echo ready; exec cat")
    with subprocess.Popen(command, text=True, **_PIPES) as owner:
        _wait_until_ready(owner)
        for name in ("uid_map", "gid_map"):
            Path(f"/proc/{owner.pid}/{name}").write_text(f"0 {FIRST_ID} 65536\n")
        yield owner.pid


def _wait_until_ready(process: subprocess.Popen[str]) -> None:
    assert process.stdout is not None
    line = process.stdout.readline()
    if line != "ready\n":
        reason = f"the node's namespaces cannot be created: {line}{process.communicate()[0]}"
        raise UnavailableError(reason.strip(), "run as root on Linux with user namespaces")


def _set_network_namespace(descriptor: int) -> None:
    if ctypes.CDLL(None, use_errno=True).setns(descriptor, _CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), "cannot join the network namespace")
