"""Run a replica with webhooks against the fake API server, and call it over HTTPS."""

import asyncio
import base64
import contextlib
import copy
import json
from dataclasses import dataclass, replace

import aiohttp

from e2e.bed import ports
from ingressctl.cluster.webhook.options import WebhookOptions
from tests.apiserver import builders, replica

HOST = "ingressctl-webhook.kserve.svc"


def build_review(obj, old=None, **fields):
    request = {
        "uid": "uid-1",
        "operation": "CREATE" if old is None else "UPDATE",
        "namespace": obj["metadata"].get("namespace", ""),
        "object": obj,
        "oldObject": old,
    }
    return {
        "apiVersion": "admission.k8s.io/v1",
        "kind": "AdmissionReview",
        "request": request | fields,
    }


def apply_patch(obj, operations):
    result = copy.deepcopy(obj)
    for operation in operations:
        steps = operation["path"].split("/")[1:]
        *parents, key = (step.replace("~1", "/").replace("~0", "~") for step in steps)
        target = result
        for parent in parents:
            target = target[int(parent) if isinstance(target, list) else parent]
        if isinstance(target, list):
            index = len(target) if key == "-" else int(key)
            target[index : index + (operation["op"] == "replace")] = [operation["value"]]
            continue
        assert (key in target) == (operation["op"] != "add"), operation
        if operation["op"] == "remove":
            del target[key]
        else:
            target[key] = operation["value"]
    return result


@dataclass
class Caller:
    """Calls the webhooks as an API server does, on a new connection each time."""

    port: int
    health_port: int
    metrics_port: int
    trust: object = False

    async def post(self, path, **options):
        url = f"https://127.0.0.1:{self.port}{path}"
        async with (
            aiohttp.ClientSession() as session,
            session.post(url, ssl=self.trust, server_hostname=HOST, **options) as response,
        ):
            return response.status, await response.json(content_type=None)

    async def review(self, path, obj, old=None, **fields):
        status, body = await self.post(path, json=build_review(obj, old, **fields))
        assert (status, body["response"]["uid"]) == (200, "uid-1"), body
        return body["response"]

    async def mutate(self, obj, old=None, path="/mutate", **fields):
        response = await self.review(path, obj, old, **fields)
        assert response["allowed"], response
        return apply_patch(obj, json.loads(base64.b64decode(response.get("patch", "W10="))))

    async def fetch(self, port, path):
        with contextlib.suppress(aiohttp.ClientError):
            async with aiohttp.request("GET", f"http://127.0.0.1:{port}{path}") as response:
                return await response.text()
        return ""

    async def wait_for_readiness(self, text="ok\n"):
        async def check():
            return text in await self.fetch(self.health_port, "/readyz")

        await until(f"/readyz reports {text!r}", check)


async def until(description, check):
    """Like `replica.eventually`, for a coroutine function."""
    try:
        async with asyncio.timeout(replica.TIMEOUT_SECONDS):
            while not await check():
                await asyncio.sleep(0.02)
    except TimeoutError:
        raise AssertionError(f"{description}: timed out") from None


@contextlib.asynccontextmanager
async def running_webhooks(kubeconfig, config=None, *, wait=True, **options):
    caller = Caller(*ports.allocate(3))
    options = {"drain_seconds": 0, "poll_seconds": 0.05, **options}
    config = replace(
        config or replica.build_config(),
        webhook=WebhookOptions(caller.port, **options),
        health_port=caller.health_port,
        metrics_port=caller.metrics_port,
    )
    async with replica.running_replica(kubeconfig, config):
        if wait:
            await caller.wait_for_readiness()
        yield caller


def service(namespace="team-a", labels=None, **predictor):
    obj = builders.service("iris", namespace, labels=labels or {})
    return {**obj, "spec": {"predictor": {"sklearn": {"storageUri": "s3://m/iris"}, **predictor}}}
