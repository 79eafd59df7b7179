"""Keep one controller running behind a `CrashProxy`, restarting it after each kill."""

from collections.abc import Sequence
from pathlib import Path

from e2e import charts
from e2e.bed.bed import Bed
from e2e.bed.processes import ProcessExitedError
from e2e.controllers import Controller
from e2e.load.crash_proxy import CrashProxy


class ControllerSupervisor:
    """Supervises the controller. Tests call `restart_if_killed` while they wait."""

    def __init__(
        self, bed: Bed, proxy: CrashProxy, flags: Sequence[str], *, kubeconfig: Path, name: str
    ) -> None:
        self._bed, self._proxy, self._flags = bed, proxy, tuple(flags)
        self._kubeconfig, self._name = kubeconfig, name
        self.starts = 0
        self._kills_seen = 0
        self._start_next()

    def restart_if_killed(self) -> None:
        """Replace a killed controller. Raises ProcessExitedError if it exited otherwise."""
        if len(self._proxy.killed) == self._kills_seen:
            self._controller.check()
            return
        self._controller.stop()
        self._start_next()

    def stop(self) -> None:
        """Stop the current controller."""
        self._controller.stop()

    def _start_next(self) -> None:
        """Start controllers until one becomes ready without being killed."""
        while True:
            self._kills_seen = len(self._proxy.killed)
            self._controller = self._create_controller()
            self._proxy.victim = lambda: self._controller.pid
            try:
                self._controller.start()
            except ProcessExitedError:
                if len(self._proxy.killed) == self._kills_seen:
                    raise
            else:
                return

    def _create_controller(self) -> Controller:
        self.starts += 1
        return Controller(
            self._bed,
            self._flags,
            kubeconfig=self._kubeconfig,
            log=self._bed.logs / f"{self._name}-{self.starts}.log",
            environment={"POD_NAMESPACE": charts.NAMESPACE, "POD_NAME": self._name},
        )
