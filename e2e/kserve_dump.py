"""Restore a recorded KServe cluster into a real API server."""

from pathlib import Path

import yaml

from e2e.scale import cluster
from ingressctl.api.refs import ref_of
from ingressctl.cluster.client.rest import MERGE_PATCH
from tests.apiserver import builders

DUMP = Path(__file__).parents[1] / "tests" / "takeover" / "kserve-standard-gateway-api"
SECONDS = 120
FILES = (
    "namespaces",
    "configmaps",
    "clusterservingruntimes",
    "gateways-gateway-api",
    "inferenceservices",
    "deployments",
    "services",
    "horizontalpodautoscalers",
    "httproutes",
)


async def restore(bed):
    """Create the dumped objects with their statuses and field managers."""
    uids = {}
    async with cluster.connect(bed.kubeconfig) as client:
        for name in FILES:
            for obj in yaml.load_all((DUMP / f"{name}.yaml").read_text(), yaml.CSafeLoader):
                if name == "namespaces":
                    await cluster.apply(client, builders.namespace(obj["metadata"]["name"]))
                else:
                    await restore_object(client, obj, uids)


async def restore_object(client, obj, uids):
    """Create one object, with the new UIDs of its owners."""
    metadata, status = obj["metadata"], obj.pop("status", None)
    old_uid = metadata.pop("uid")
    del metadata["resourceVersion"]
    for owner in metadata.get("ownerReferences", ()):
        owner["uid"] = uids[owner["uid"]]
    if obj["kind"] == "Service" and obj["spec"].get("clusterIP") != "None":
        del obj["spec"]["clusterIP"], obj["spec"]["clusterIPs"]
    if ref_of(obj) == ("", "Service", "default", "kubernetes"):
        return
    path = cluster.get_object_path(ref_of(obj), obj["apiVersion"].rpartition("/")[2])
    created = await client.send("POST", path.rpartition("/")[0], {"fieldManager": "manager"}, obj)
    uids[old_uid] = created["metadata"]["uid"]
    if status:
        await client.send("PATCH", f"{path}/status", None, {"status": status}, MERGE_PATCH)


def is_idle(controller):
    """Return whether the controller has reconciled the dump and has no work left."""
    started = controller.value("controller_runtime_reconcile_total") >= 39
    busy = ("workqueue_depth", "controller_runtime_active_workers")
    return started and not any(map(controller.value, busy))
