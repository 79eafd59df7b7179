"""Turn a case into the cluster that Knative's adapter would leave, and preview it."""

import copy
import json
import tempfile
from collections.abc import Iterable
from pathlib import Path

from ingressctl.api.refs import Raw
from tests.cases.kingress.runner import Case
from tests.cli.cli_runner import run

UID = "0f0e0d0c-0b0a-4908-8706-050403020100"
_NO_WRITES = "0 to create, 0 to change, 0 to remove"
_READY = [
    {"type": kind, "status": "True"} for kind in ("LoadBalancerReady", "NetworkConfigured", "Ready")
]


def check_preview(case: Case, written: Iterable[Raw]) -> list[str]:
    """Require an empty preview of the KIngress, given the objects that the adapter wrote."""
    ingress = copy.deepcopy(case.ingress)
    ingress["metadata"]["uid"] = UID
    ingress["status"] = {"conditions": _READY}
    children = copy.deepcopy(list(written))
    for child in children:
        for owner in child["metadata"].get("ownerReferences", ()):
            owner["uid"] = UID
    with tempfile.TemporaryDirectory() as directory:
        dump = Path(directory, "cluster.json")
        items = [*case.objects[:-1], ingress, *children]
        text = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        dump.write_text(text.replace("knative-testing", "knative-serving"))
        stdin = json.dumps(ingress).encode()
        result = run("preview", "-f", "-", "--against", directory, "--compat=kserve", stdin=stdin)
    if result.code == 0 and result.out.startswith(("No changes.", _NO_WRITES)):
        return []
    return [f"preview exits with {result.code}: {result.out}{result.err}"]
