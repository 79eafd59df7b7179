"""Serve a model host with `up`, a real Envoy and mock servers."""

import contextlib
import io
import json
import re

import aiohttp
import yaml

from ingressctl.core.settings import Settings
from ingressctl.proxy.local.backends import Backend
from tests.envoy.local_proxy import running
from tests.envoy.models.mock_server import MockServer
from tests.model_manifests import HOST, config

CHAT = "/v1/chat/completions"


class ModelHost:
    def __init__(self, run, session, pods):
        self.run, self.session, self.pods = run, session, pods
        self.envoy = run.up._gateway.envoy
        self._announced = list(run.lines)

    async def send(self, body=None, path=CHAT, method="POST", **headers):
        """Return the status and the JSON of the response."""
        data = json.dumps(body).encode() if isinstance(body, dict) else body
        data = io.BytesIO(data) if isinstance(data, bytes) else data
        async with self.session.request(method, path, data=data, headers=headers) as response:
            self.last_headers = response.headers
            return response.status, await response.json()

    async def chat(self, model, text="hello", **headers):
        """Return the name of the pod that replied, or else the status."""
        body = {"model": model, "messages": [{"role": "user", "content": text}]}
        status, reply = await self.send(body, **headers)
        return reply["choices"][0]["message"]["content"] if status == 200 else status

    async def list_models(self, **headers):
        status, reply = await self.send(path="/v1/models", method="GET", **headers)
        assert status == 200, reply
        return [model["id"] for model in reply["data"]]

    def take_received(self):
        received = [item for pod in self.pods.values() for item in pod.received]
        for pod in self.pods.values():
            pod.received.clear()
        return received

    async def read_stats(self):
        [url] = (line.split()[1] for line in self._announced if line.startswith("metrics: "))
        async with aiohttp.request("GET", url) as response:
            return await response.text()

    async def get_metric(self, name, **labels):
        """Return the sum of the matching series."""
        series = re.findall(rf"^{name}\{{(.*)\}} (\S+)$", await self.read_stats(), re.MULTILINE)
        wanted = {f'{key}="{value}"' for key, value in labels.items()}
        return sum(float(value) for found, value in series if wanted <= set(found.split(",")))


@contextlib.asynccontextmanager
async def serve(
    folder, objects, pods, *, settings=None, server=MockServer, commands=None, **ingress
):
    """`pods` has the number of pods of each Service. They are named SERVICE/0, SERVICE/1, ..."""
    path = folder / "models.yaml"
    path.write_text(yaml.safe_dump_all([config(**ingress), *objects]))
    async with contextlib.AsyncExitStack() as stack:
        servers, backends = {}, []
        for service, count in pods.items():
            names = [f"{service}/{index}" for index in range(count)]
            for name in names:
                servers[name] = await stack.enter_async_context(server(name).run())
            backends.append(Backend(service, "", tuple(servers[name].address for name in names)))
        settings = settings or Settings(provider="envoy", assume="ready")
        run = await stack.enter_async_context(
            running(
                path, settings=settings, backends=tuple(backends), stub=False, commands=commands
            )
        )
        session = aiohttp.ClientSession(f"http://127.0.0.1:{run.port}", headers={"Host": HOST})
        yield ModelHost(run, await stack.enter_async_context(session), servers)
