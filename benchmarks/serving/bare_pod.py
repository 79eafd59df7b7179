"""Start a model without a queue-proxy, activator or autoscaler. No cold start can take less."""

import asyncio
import contextlib
from typing import Any

import aiohttp

from e2e.knative import client
from ingressctl.api.knative import keys, ports
from ingressctl.api.refs import Raw

_POLL_SECONDS = 0.05


def build_deployment(name: str, image: str) -> Raw:
    """Return a Deployment without replicas, labelled like a revision's."""
    labels = {keys.SERVICE: name}
    env = {"LOAD_SECONDS": "0", "PORT": str(ports.DEFAULT_USER_PORT)}
    variables = [{"name": key, "value": value} for key, value in env.items()]
    pod = {
        "containers": [{"name": "model", "image": image, "env": variables}],
        "enableServiceLinks": False,
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": client.NAMESPACE, "labels": labels},
        "spec": {
            "replicas": 0,
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        },
    }


async def scale_up(api: aiohttp.ClientSession, name: str) -> None:
    """Give the Deployment a replica."""
    path = f"/apis/apps/v1/namespaces/{client.NAMESPACE}/deployments/{name}"
    patch = [{"op": "replace", "path": "/spec/replicas", "value": 1}]
    headers = {"Content-Type": "application/json-patch+json"}
    async with api.patch(path, json=patch, headers=headers, raise_for_status=True) as response:
        await response.read()


async def ask_model(api: aiohttp.ClientSession, name: str) -> Any:
    """Return the model's response, once it listens. Its pod must have an IP."""
    path = f"/api/v1/namespaces/{client.NAMESPACE}/pods?labelSelector={keys.SERVICE}={name}"
    async with api.get(path, raise_for_status=True) as response:
        (pod,) = (await response.json())["items"]
    url = f"http://{pod['status']['podIP']}:{ports.DEFAULT_USER_PORT}"
    while True:
        with contextlib.suppress(aiohttp.ClientConnectorError):
            async with aiohttp.request("GET", url) as response:
                return await response.json(content_type=None)
        await asyncio.sleep(_POLL_SECONDS)
