"""The lifecycle of a container: start, probe, restart with backoff, stop gracefully."""

import asyncio
import contextlib
import time
from typing import Any

from e2e.pods.images import table
from e2e.pods.kubelet import (
    environment,
    probes,
    processes,
    service_accounts,
    sources,
    volumes,
)
from e2e.pods.kubelet.pod_state import ContainerState, PodState, now

# A real kubelet backs off from ten seconds to five minutes, which is too slow for tests.
INITIAL_BACKOFF, MAX_BACKOFF = 0.5, 20.0
BACKOFF_RESET_SECONDS = 30.0
RETRY_SECONDS = 1.0
HOOK_SECONDS = 60.0


class Container(ContainerState):
    """A container of a pod, and its process."""

    def __init__(self, spec: dict[str, Any], pod: PodState) -> None:
        super().__init__(spec)
        self.pod = pod
        self._process: processes.Process | None = None
        self._env: dict[str, str] = {}

    async def run(self, mounts: volumes.Mounts, policy: str) -> None:
        """Run under a restart policy. After cancellation, call `stop` to end the process."""
        backoff = INITIAL_BACKOFF
        while True:
            await self._start(mounts)
            started_at = time.monotonic()
            await self._run_until_exit()
            if policy == "Never" or (policy == "OnFailure" and self.exit_code == 0):
                return
            if time.monotonic() - started_at > BACKOFF_RESET_SECONDS:
                backoff = INITIAL_BACKOFF
            self.last_state = self.state
            if self.restarts:  # a kubelet makes the first restart at once
                message = f"back-off {backoff:g}s restarting {self.name}"
                self.set_waiting("CrashLoopBackOff", message)
                await asyncio.sleep(backoff)
                backoff = min(backoff * 2, MAX_BACKOFF)
            self.restarts += 1
            self.set_waiting("ContainerCreating")

    async def stop(self, grace: float) -> None:
        """Run the preStop hook, send SIGTERM, then SIGKILL after the grace period."""
        if self._process is None:
            return
        started_at = time.monotonic()
        hook = self.spec.get("lifecycle", {}).get("preStop")
        if hook and grace:
            await self._run_hook(hook, grace)
        remaining = grace - (time.monotonic() - started_at)
        self._set_terminated(await self._process.stop(remaining))

    async def kill(self) -> None:
        """Kill the process immediately."""
        if self._process is not None:
            self._set_terminated(await self._process.stop(0))

    def set_waiting(self, reason: str, message: str = "") -> None:
        """Enter the waiting state with a reason."""
        self.state = {"waiting": {"reason": reason, "message": message}}
        self.pod.mark_dirty()

    async def _start(self, mounts: volumes.Mounts) -> None:
        """Start the process, retrying until its image and configuration are available."""
        while True:
            try:
                program = await self.pod.context.images.find(self.spec.get("image", ""))
                self._process = await self._spawn(program, mounts)
            except table.ImagePullError as error:
                self.set_waiting("ErrImagePull", str(error))
            except sources.MissingSourceError as error:
                self.set_waiting("CreateContainerConfigError", str(error))
            else:
                self.state = {"running": {"startedAt": now()}}
                self.pod.mark_dirty()
                return
            await asyncio.sleep(RETRY_SECONDS)

    async def _spawn(self, program: table.Program, mounts: volumes.Mounts) -> processes.Process:
        sandbox, folder = self.pod.sandbox, self.pod.folder
        assert sandbox is not None
        container_env = environment.resolve_env(
            self.spec, self.pod.obj, data=mounts.data, address=sandbox.address
        )
        base = {"PATH": table.PATH, "HOME": str(folder), "HOSTNAME": self.pod.name}
        if mounts.account:
            base |= service_accounts.ENVIRONMENT
        self._env = {**base, **program.env, **container_env}
        return await processes.start(
            environment.build_command(self.spec, program.argv, container_env),
            script=volumes.build_script(self.spec, mounts, folder / "layers" / self.name),
            namespace=sandbox.namespace,
            env=self._env,
            folder=folder,
            log=self.pod.context.folder / f"{self.pod.namespace}-{self.pod.name}-{self.name}.log",
        )

    async def _run_until_exit(self) -> None:
        assert self._process is not None
        probing = asyncio.create_task(self._probe())
        try:
            self._set_terminated(await self._process.wait())
        finally:
            probing.cancel()
            await asyncio.gather(probing, return_exceptions=True)

    def _set_terminated(self, code: int) -> None:
        started_at = self.state.get("running", {}).get("startedAt", now())
        tail = self._process.tail() if self._process and code else ""
        self._process = None
        self.exit_code = code
        self.ready = False
        self.started.clear()
        self.state = {
            "terminated": {
                "exitCode": code,
                "reason": "Error" if code else "Completed",
                "message": tail,
                "startedAt": started_at,
                "finishedAt": now(),
            }
        }
        self.pod.mark_dirty()

    async def _probe(self) -> None:
        """Run the startup probe, then the readiness and liveness probes concurrently."""
        hook = self.spec.get("lifecycle", {}).get("postStart")
        if hook:
            await self._run_hook(hook, HOOK_SECONDS)
        if not await self._has_started():
            return
        self.started.set()
        self.ready = "readinessProbe" not in self.spec
        self.pod.mark_dirty()
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._probe_readiness())
            tasks.create_task(self._probe_liveness())

    async def _has_started(self) -> bool:
        probe = self.spec.get("startupProbe")
        if probe is None:
            return True
        async for healthy in probes.watch_health(probe, lambda: self._attempt(probe)):
            if not healthy:
                await self._restart(probe)
            return healthy
        return False

    async def _probe_readiness(self) -> None:
        probe = self.spec.get("readinessProbe")
        if probe is None:
            return
        async for healthy in probes.watch_health(probe, lambda: self._attempt(probe), eager=True):
            if healthy != self.ready:
                self.ready = healthy
                self.pod.mark_dirty()

    async def _probe_liveness(self) -> None:
        probe = self.spec.get("livenessProbe")
        if probe is None:
            return
        async for healthy in probes.watch_health(probe, lambda: self._attempt(probe)):
            if not healthy:
                await self._restart(probe)
                return

    async def _restart(self, probe: dict[str, Any]) -> None:
        """Stop an unhealthy process, which `run` then restarts."""
        spec = self.pod.obj["spec"]
        grace = probe.get(
            "terminationGracePeriodSeconds", spec.get("terminationGracePeriodSeconds", 30)
        )
        if self._process is not None:
            await self._process.stop(grace)

    async def _attempt(self, probe: dict[str, Any]) -> bool:
        return await probes.attempt(probe, self._build_probe_target())

    async def _run_hook(self, hook: dict[str, Any], deadline: float) -> None:
        if "sleep" in hook:
            await asyncio.sleep(min(hook["sleep"]["seconds"], deadline))
            return
        with contextlib.suppress(*probes.FAILURES):
            async with asyncio.timeout(deadline):
                await probes.attempt(hook, self._build_probe_target())

    def _build_probe_target(self) -> probes.Target:
        assert self.pod.sandbox is not None
        ports = {p["name"]: p["containerPort"] for p in self.spec.get("ports", ()) if "name" in p}
        return probes.Target(self.pod.sandbox.address, ports, self._execute)

    async def _execute(self, argv: list[str]) -> int:
        return await self._process.execute(argv, self._env) if self._process else 1
