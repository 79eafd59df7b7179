"""Read the CPU and memory usage of a process from /proc."""

import os
import time
from pathlib import Path

TICKS = os.sysconf("SC_CLK_TCK")
IDLE_SECONDS = 2.0
IDLE_SHARE = 0.03


def read_cpu_seconds(pid: int) -> float:
    """Return the user and system CPU seconds used so far."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def read_peak_rss(pid: int) -> float:
    """Return the peak resident memory in MiB."""
    for line in Path(f"/proc/{pid}/status").read_text().splitlines():
        if line.startswith("VmHWM:"):
            return int(line.split()[1]) / 1024
    return 0.0


def read_rss(pid: int) -> float:
    """Return the current resident memory in MiB."""
    for line in Path(f"/proc/{pid}/status").read_text().splitlines():
        if line.startswith("VmRSS:"):
            return int(line.split()[1]) / 1024
    return 0.0


def wait_until_idle(pid: int, *, seconds: float) -> tuple[float, float]:
    """Wait until a process is idle; return its CPU seconds and the seconds waited.

    Idle means almost no CPU use for two seconds, which are excluded from the result.
    """
    began = time.monotonic()
    quiet_since, used = began, read_cpu_seconds(pid)
    while time.monotonic() - began < seconds:
        time.sleep(0.1)
        now = read_cpu_seconds(pid)
        if now - used > IDLE_SHARE * (time.monotonic() - quiet_since) + 0.05:
            quiet_since, used = time.monotonic(), now
        elif time.monotonic() - quiet_since > IDLE_SECONDS:
            return now, quiet_since - began
    raise TimeoutError(f"the process is not idle after {seconds:g} s")
