"""Deploy a service for each fault that `probe` must find, and read its report."""

import json
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from e2e import public_gateway
from e2e.addons import manifests
from e2e.bed import poll
from e2e.bed.bed import Bed

NAMESPACE = public_gateway.NAMESPACE
PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}


def get_host(name: str) -> str:
    """Return the public host of a service."""
    return f"{name}-{NAMESPACE}.example.com"


def build_service(
    name: str, annotations: Mapping[str, str] = {}, labels: Mapping[str, str] = {}, **predictor: Any
) -> manifests.Object:
    """Return an echo service, in Standard mode unless the annotations name another."""
    obj = public_gateway.build_service(
        {"serving.kserve.io/deploymentMode": "Standard", **annotations}
    )
    obj["metadata"] |= {"name": name, "labels": dict(labels)}
    obj["spec"]["predictor"] |= predictor
    return obj


@dataclass(frozen=True)
class Prober:
    """Runs commands that trust the authority in `cacert`."""

    bed: Bed
    cacert: Path
    flags: tuple[str, ...] = ()

    def run(self, *words: str) -> dict[str, Any]:
        """Return the JSON output of a command."""
        flags = (f"--kubeconfig={self.bed.kubeconfig}", f"--cacert={self.cacert}", "--output=json")
        command = (sys.executable, "-m", "ingressctl", *words, *flags, *self.flags)
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        assert result.returncode in (0, 1), result.stderr
        return dict(json.loads(result.stdout))

    def expect(self, expected: set[tuple[str, str]], *flags: str) -> dict[str, Any]:
        """Wait until the gateways have loaded a change, so that `probe` has exactly these findings.

        Each is a code and the name of its object. Return the report.
        """
        report: dict[str, Any] = {}

        def has_findings() -> bool:
            report.update(self.run("probe", *flags))
            items = report["findings"]
            print(
                *(f"{item['code']} {item['message']}: {item['help']}\n" for item in items),
                flush=True,
            )
            found = {(item["code"], ref["name"]) for item in items for ref in item["objects"]}
            return found == expected and all(item["objects"] for item in items)

        poll.until(f"probe reports {expected}", has_findings, seconds=120, interval=2)
        return report
