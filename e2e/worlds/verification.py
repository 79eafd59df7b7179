"""Send requests through Envoy and compare the responses with `explain`'s predictions."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import aiohttp
from yarl import URL

from ingressctl.core.table import Hop, Request
from ingressctl.plan.explain.model import Explanation, Leaf, iter_leaves

GRPC_STATUS = {"2": 500, "12": 404, "13": 400, "14": 503}
"""The HTTP status behind each grpc-status in Envoy's local replies."""


@dataclass(frozen=True, slots=True)
class ObservedResponse:
    """A status and the request as echoed by the stub (empty if none was reached)."""

    status: int
    seen: Mapping[str, Any]


async def send(client: aiohttp.ClientSession, address: str, request: Request) -> ObservedResponse:
    """Send a request to an Envoy listener."""
    url = URL(f"http://{address}{request.path}", encoded=True)
    sent = {"Host": request.host, **request.headers}
    async with client.request(request.method, url, headers=sent, allow_redirects=False) as response:
        body = await response.read()
        if "x-stub" in response.headers:
            return ObservedResponse(response.status, json.loads(response.headers["x-stub"]))
        if "grpc-status" in response.headers:
            return ObservedResponse(GRPC_STATUS[response.headers["grpc-status"]], {})
        is_json = response.content_type == "application/json"
        return ObservedResponse(response.status, json.loads(body) if is_json else {})


@dataclass(frozen=True, slots=True)
class Prediction:
    """An outcome that `explain` predicts. `backend` is "" if the proxy responds itself."""

    status: int
    backend: str = ""
    host: str = ""
    path: str = ""
    headers: Mapping[str, str] | None = None

    def fits(self, observed: ObservedResponse, services: Mapping[str, str]) -> bool:
        """Return whether a response matches. `services` maps stub addresses to Services."""
        if not self.backend:
            return not observed.seen and observed.status == self.status
        if not observed.seen:
            return False
        seen = observed.seen
        backend = f"{services[seen['address']]}:{seen['port']}"
        if (backend, seen["host"], seen["path"]) != (self.backend, self.host, self.path):
            return False
        expected_headers = {name.lower(): value for name, value in (self.headers or {}).items()}
        return expected_headers.items() <= seen["headers"].items()


def list_predictions(explanation: Explanation) -> list[Prediction]:
    """Return every predicted outcome that receives traffic."""
    return [
        _build_prediction(leaf)
        for attempt in explanation.attempts
        for leaf in iter_leaves(attempt)
        if leaf.share
    ]


def _build_prediction(leaf: Leaf) -> Prediction:
    branch = leaf.branch
    if leaf.status or branch is None:
        return Prediction(leaf.status)
    answer = leaf.attempts[-1].answer
    assert isinstance(answer, Hop)
    return Prediction(0, branch.backend, branch.host, answer.path, branch.headers)
