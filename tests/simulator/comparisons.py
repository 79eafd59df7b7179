"""The models' side of a rollout's comparison: its requests travel through the simulated network."""

import asyncio
import json
from functools import partial
from unittest import mock

from ingressctl.api.comparison.responses import Response
from ingressctl.cluster.rollouts import gate_comparer
from ingressctl.cluster.rollouts.comparison.replay import CANARY
from tests.kingress.builders import build

WRONG = "-wrong"
"""A version with this ending is healthy, but as a canary it disagrees with any stable version."""
ODD = "-odd"
"""Versions with this in their name agree with each other, and with no other version."""
ROWS = 4
COMPARE = {"configMap": "requests"}


def build_requests(namespace):
    rows = (json.dumps({"instances": [row]}) for row in range(ROWS))
    return build("v1", "ConfigMap", COMPARE["configMap"], namespace, data={"rows": "\n".join(rows)})


class _Sender:
    def __init__(self, cluster, endpoints, **_):
        self._cluster, self._endpoints = cluster, endpoints

    async def __aenter__(self):
        return self

    async def __aexit__(self, *_):
        pass

    async def fetch(self, endpoint, method, path):
        names = (endpoint.headers[f"knative-serving-{key}"] for key in ("namespace", "revision"))
        self._cluster.autoscaler.wake(*names)
        return Response(404, b"")

    async def send(self, side, request):
        cluster, endpoint = self._cluster, self._endpoints[side]
        host = endpoint.host.partition(":")[0]
        answer = cluster.timing.choose(cluster.network.send(host, endpoint.get_path(request)))
        stale = (
            pods for pods in cluster.pods.terminating if host.startswith(f"{pods.deployment.name}.")
        )
        version = next((pods.program.version for pods in stale), answer.text)
        cluster.compared.append(version)
        await asyncio.sleep(cluster.timing.uniform(0.01, 1))
        is_wrong = side == CANARY and WRONG in version
        prediction = "wrong" if is_wrong else "odd" if ODD in version else "usual"
        return Response(answer.status, json.dumps({"predictions": [prediction]}).encode())


def replace_sender(cluster):
    """Return a context in which the controller's comparisons call the cluster's pods."""
    return mock.patch.object(gate_comparer, "Sender", partial(_Sender, cluster))
