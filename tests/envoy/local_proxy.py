"""Run the local proxy of `ingressctl up` in the test process."""

import asyncio
import contextlib
from collections.abc import AsyncIterator, Callable
from pathlib import Path

import aiohttp
import yaml

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import loader, overlay
from ingressctl.proxy.local.backend_manager import LoadedInput
from ingressctl.proxy.local.envoy import EnvoyError
from ingressctl.proxy.local.up import InputProblem, InvalidInputError, UpOptions, UpRunner
from ingressctl.reconcile import registry
from tests.builders import inference_service
from tests.ports import allocate_port

TIMEOUT_SECONDS = 90


def manifest(**changes: str) -> str:
    """A Standard-mode InferenceService that is ready, and its configuration."""
    domain = changes.get("domain", "example.com")
    ingress = (
        '{"enableGatewayApi": true, "kserveIngressGateway": "kserve/gw", "ingressGateway": "a/b", '
        f'"ingressDomain": "{domain}"}}'
    )
    config = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {"ingress": ingress, "deploy": '{"defaultDeploymentMode": "Standard"}'},
    }
    service = {
        **inference_service(
            {"predictor": {"containers": [{"name": "kserve-container", "image": "m"}]}},
            name="m",
            namespace="ns",
        ),
        "status": {"conditions": [{"type": "PredictorReady", "status": "True"}]},
    }
    backend = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "m-predictor", "namespace": "ns"},
        "spec": {"ports": [{"name": "http", "port": 80, "targetPort": 8080}]},
    }
    return yaml.safe_dump_all([config, service, backend])


OBSERVED = Settings(provider="envoy")


class Running:
    """An `up` over one file."""

    def __init__(self, path: Path, *, settings: Settings = OBSERVED, **options: object) -> None:
        self.path, self.settings = path, settings
        self.lines: list[str] = []
        self.port = allocate_port()
        chosen = {"stub": True, "port": self.port, **options}
        self.up = UpRunner(
            UpOptions(
                load=self.load,
                paths=(str(path),),
                **chosen,
            ),
            self.lines.append,
            self.lines.append,
            lambda finding: [str(finding)],
        )

    def load(self) -> LoadedInput:
        parsed = loader.parse(self.path.read_bytes(), str(self.path))
        if parsed.errors:
            raise InvalidInputError(tuple(InputProblem(str(fault)) for fault in parsed.errors))
        laid = overlay.build(Snapshot.of(()), parsed.documents, namespace="default")
        return LoadedInput(laid, self.settings, registry.load_providers())

    async def get(self, host: str) -> tuple[int, dict[str, object]]:
        url = f"http://127.0.0.1:{self.port}/v1"
        async with aiohttp.request("GET", url, headers={"Host": host}) as response:
            return response.status, await response.json() if response.status == 200 else {}

    async def until(self, condition: Callable[[], bool]) -> None:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while not condition():
                await asyncio.sleep(0.01)

    async def wait_for_log(self, text: str) -> None:
        await self.until(lambda: any(line.startswith(text) for line in self.lines))

    async def status_becomes(self, host: str, status: int) -> None:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while (await self.get(host))[0] != status:
                await asyncio.sleep(0.01)


@contextlib.asynccontextmanager
async def running(path: Path, **options: object) -> AsyncIterator[Running]:
    run, stop = Running(path, **options), asyncio.Event()
    task = asyncio.create_task(run.up.run(stop))
    try:
        await run.until(
            lambda: (
                task.done()
                or any(line.startswith("serving ") and " at http" in line for line in run.lines)
            )
        )
        if task.done():
            task.result()
        yield run
    finally:
        stop.set()
        with contextlib.suppress(EnvoyError):
            await task
