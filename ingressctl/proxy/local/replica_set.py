"""Keep as many replicas of a backend command running as the autoscaler asks for."""

import asyncio
from collections.abc import Callable, Iterable
from typing import Any

from ingressctl.api.records import Record
from ingressctl.core.results.scaling import Decision, ScalingSpec
from ingressctl.extensions.autoscaling.interface import Activator
from ingressctl.proxy.local import command_process
from ingressctl.proxy.local.command_process import HOST, CommandProcess
from ingressctl.proxy.local.probes import Probe

SLOW_START_SECONDS = 10.0
START_TIMEOUT_SECONDS = 600.0
"""Knative's default progress deadline, which leaves time to load a large model."""

PROBE_SECONDS = 0.05
MIN_RESTART_SECONDS = 0.5
MAX_RESTART_SECONDS = 10.0

_LISTEN_HINT = f"it must listen on {HOST} at the port in $PORT"


class Reporter(Record):
    """Prints lines for the user. --quiet suppresses only `info`."""

    info: Callable[[str], None]
    warn: Callable[[str], None]


class ReplicaSet:
    """The replicas of one Service. Each is a task that runs the command and restarts it.

    A replica gets requests once it listens and has passed `probes`.
    """

    def __init__(
        self, name: str, command: str, spec: ScalingSpec, activator: Activator, reporter: Reporter
    ) -> None:
        self._name, self._command, self._reporter = name, command, reporter
        self._replicas: list[asyncio.Task[None]] = []
        self._stopping: set[asyncio.Task[None]] = set()
        self._endpoints: dict[asyncio.Task[Any] | None, str] = {}
        self._reported_output: dict[CommandProcess, int] = {}
        """The serving processes, each with the length of its output that needs no report."""
        self._last_warning = ""
        self._is_stopped = False
        self.probes: tuple[Probe, ...] = ()
        self.revision = activator.add_revision(name, spec, self._scale)

    async def stop(self) -> None:
        """Stop all replicas. Stop the activator first, so that no request delays them."""
        self._is_stopped = True
        self._resize(0)
        await asyncio.gather(*self._stopping, return_exceptions=True)

    def report_output(self) -> None:
        """Print what the replicas have written since the last report. A request has failed."""
        for process, start in self._reported_output.items():
            self._reported_output[process] = process.log_size
            if lines := process.tail_log(start):
                self._print("printed this before a request failed:", lines)

    def _scale(self, decision: Decision) -> None:
        if not self._is_stopped:
            change = f"from {len(self._replicas)} to {decision.replicas}"
            self._reporter.info(f"scaling {self._name} {change}: {decision.reason}")
            self._resize(decision.replicas)

    def _resize(self, count: int) -> None:
        """Add replicas, or remove those that are not ready and then the newest."""
        while len(self._replicas) < count:
            self._replicas.append(asyncio.create_task(self._keep_running()))
        self._replicas.sort(key=lambda task: task not in self._endpoints)
        while len(self._replicas) > count:
            task = self._replicas.pop()
            task.cancel()
            self._stopping.add(task)
            task.add_done_callback(self._stopping.discard)

    async def _keep_running(self) -> None:
        loop, delay = asyncio.get_running_loop(), MIN_RESTART_SECONDS
        while True:
            started = loop.time()
            try:
                async with command_process.run(self._command) as process:
                    problem = await self._supervise(process)
                    self._report_failure(problem, process.tail_log())
            except OSError as error:
                self._report_failure(f"could not be started: {error.strerror or error}")
            if loop.time() - started > MAX_RESTART_SECONDS:
                delay = MIN_RESTART_SECONDS
            await asyncio.sleep(delay)
            delay = min(2 * delay, MAX_RESTART_SECONDS)

    async def _supervise(self, process: CommandProcess) -> str:
        """Serve requests with the process until it fails, and return what went wrong."""
        loop, problem = asyncio.get_running_loop(), ""
        slow_at = loop.time() + SLOW_START_SECONDS
        warning = loop.call_at(slow_at, self._report_slow_listen, process)
        try:
            async with asyncio.timeout(START_TIMEOUT_SECONDS):
                await process.wait_until_listening()
                warning.cancel()
                while not process.has_exited and (problem := await self._probe(process)):
                    if loop.time() > slow_at:
                        text = f"is not ready after {SLOW_START_SECONDS:g}s: {problem}"
                        self._warn(text, process.tail_log())
                    await asyncio.sleep(PROBE_SECONDS)
        except TimeoutError:
            limit = f"within {START_TIMEOUT_SECONDS:g}s"
            return f"was not ready {limit}: {problem}" if problem else f"did not listen {limit}"
        finally:
            warning.cancel()
        if process.has_exited:
            milestone = "was ready" if problem else "listened on $PORT"
            return f"{await process.wait()} before it {milestone}"
        return await self._serve(process)

    async def _probe(self, process: CommandProcess) -> str:
        """Return why the process is not ready, or "" if it is."""
        for probe in self.probes:
            if problem := await probe.find_problem(f"{HOST}:{process.port}"):
                return problem
        return ""

    async def _serve(self, process: CommandProcess) -> str:
        task, endpoint = asyncio.current_task(), f"{HOST}:{process.port}"
        self._last_warning = ""
        self._endpoints[task] = endpoint
        self._reported_output[process] = process.log_size
        self.revision.set_endpoints(list(self._endpoints.values()))
        try:
            return await process.wait()
        finally:
            del self._endpoints[task], self._reported_output[process]
            self.revision.set_endpoints(list(self._endpoints.values()))
            if not (process.has_exited or self._is_stopped):
                await self.revision.wait_until_drained(endpoint)

    def _report_slow_listen(self, process: CommandProcess) -> None:
        text = f"is not listening after {SLOW_START_SECONDS:g}s; {_LISTEN_HINT}"
        self._warn(text, process.tail_log())

    def _report_failure(self, problem: str, output: Iterable[str] = ()) -> None:
        """Print the failure. Clients get the cause, but never the command's output."""
        self._warn(problem, output)
        if not self._endpoints:
            self.revision.reject_waiting(f"the backend command {problem}")

    def _warn(self, problem: str, output: Iterable[str] = ()) -> None:
        """Print a problem, unless it only repeats the previous one."""
        if problem != self._last_warning:
            self._last_warning = problem
            self._print(problem, output)

    def _print(self, problem: str, output: Iterable[str]) -> None:
        self._reporter.warn(f"warning: the command of {self._name} {problem}")
        for line in output:
            self._reporter.warn(f"  {line}")
