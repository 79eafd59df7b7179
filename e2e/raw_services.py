"""Deploy InferenceServices in Standard mode and read what the controller writes for them."""

import json
import time
from collections.abc import Callable
from typing import Any

import pytest
import yaml

from e2e.bed.bed import Bed
from tests.apiserver.builders import AVAILABLE

SECONDS = 30
VALUES = {
    "providers": ["gateway_api"],
    "write": ["routes", "workloads"],
    "beside": "",
}
FLAGS = (
    "--config-namespace=kserve",
    "--write=routes,workloads",
    "--providers=gateway_api",
    "--settle-seconds=1",
)


def apply(bed: Bed, *objects: dict[str, Any]) -> None:
    """Apply objects with kubectl."""
    bed.apply(yaml.safe_dump_all(objects))


def get(bed: Bed, kind: str, name: str, namespace: str = "team-a") -> dict[str, Any] | None:
    """Return an object, or None if it does not exist."""
    text = bed.kubectl("get", kind, name, "-n", namespace, "-o=json", "--ignore-not-found")
    return json.loads(text) if text.strip() else None


def eventually(what: str, ask: Callable[[], Any]) -> Any:
    """Poll until `ask` returns a true value, and return that value."""
    end = time.monotonic() + SECONDS
    while time.monotonic() < end:
        found = ask()
        if found:
            return found
        time.sleep(0.1)
    pytest.fail(f"{what}: not within {SECONDS} s")


def available(bed: Bed, name: str, namespace: str = "team-a") -> None:
    """Mark a Deployment as available."""
    bed.kubectl(
        "patch",
        "deployment",
        name,
        "-n",
        namespace,
        "--subresource=status",
        "--type=merge",
        f"--patch={json.dumps(AVAILABLE)}",
    )
