"""Install this project's chart, so that the controller and gateway run as its own Deployments."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from e2e import charts
from e2e.addons import manifests
from e2e.bed.bed import Bed


def install(bed: Bed, values: Mapping[str, Any]) -> None:
    """Apply a release and wait for its pods. Call `charts.make_namespaces` first."""
    text = json.dumps(charts.render(values), default=str)
    # Pods share the host's files, so a volume at /tmp could hide this checkout.
    manifests.apply(bed, json.loads(text.replace("/tmp", "/var/tmp")))
    manifests.wait_for_deployments(bed, charts.NAMESPACE)


def read_controller_logs(bed: Bed) -> str:
    """Return the output of all controller pods, including deleted ones."""
    paths = sorted((bed.logs / "pods").glob(f"{charts.NAMESPACE}-*-controller.log"))
    return "".join(path.read_text() for path in paths)
