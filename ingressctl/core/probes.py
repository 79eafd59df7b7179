"""Requests that verify that every gateway pod serves the current routes, and their results.

Reconcilers list the requests and read the results. The controller sends them in the background.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from ingressctl.core.values import Value

Scheme = Literal["http", "https"]


class ProbeRequest(Value, frozen=True):
    """One request to one gateway pod. It passes if the response reports `version`.

    Requests with the same `key` verify the same object.
    """

    key: str
    version: str
    pod: str
    address: str
    port: int
    host: str
    path: str = "/healthz"
    scheme: Scheme = "http"
    headers: tuple[tuple[str, str], ...] = ()
    accepts_redirect: bool = False
    proxy_protocol: bool = False


class ProbeResult(Value, frozen=True):
    """The latest result of a request. `answer` describes a failure, as in "answered 503"."""

    passed: bool
    answer: str = ""


ProbeResults = Mapping[ProbeRequest, ProbeResult | None]
"""The requests in progress for one owner. The result is None until the first attempt ends."""
