"""Run a command in an isolated network: `python -m e2e.pods.private COMMAND ARGS`.

Pod addresses and routes then cannot conflict with the host or with other runs, and an unprivileged
user is root inside. There is no outside connectivity, so download everything first. If the machine
does not allow isolation, the command runs without it, with a warning.
"""

import os
import subprocess
import sys

from e2e.pods.network import commands

# `ip netns` keeps its state under /run and /etc, so mount private layers over both.
PREPARE = """
set -e
mount -t tmpfs none /run
mkdir /run/netns /run/upper /run/work
mount -t overlay none -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work /etc
ip link set lo up
"""


def build_prefix() -> list[str]:
    """Return the command prefix that creates new network and mount namespaces."""
    user_flags = ["--map-root-user"] if os.geteuid() else []
    return [commands.find_tool("unshare"), *user_flags, "--net", "--mount"]


def main() -> None:
    """Exec the command, isolated if possible."""
    command = sys.argv[1:]
    os.environ["PATH"] = commands.PATH
    trial = subprocess.run(
        [*build_prefix(), "sh", "-c", PREPARE], capture_output=True, text=True, check=False
    )
    if trial.returncode == 0:
        command = [*build_prefix(), "sh", "-c", f'{PREPARE} exec "$@"', "sh", *command]
    else:
        print(f"pods share the machine's network: {trial.stderr.strip()}", file=sys.stderr)
    os.execvp(command[0], command)


if __name__ == "__main__":
    main()
