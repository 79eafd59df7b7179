"""The stand-in makes the writes that KServe's real controller made, in the same order."""

import itertools
import re

import pytest

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import controller_ref, is_alias, ref_of
from ingressctl.core.kinds import DEPLOYMENT, HPA, KNATIVE_SERVICE, SERVICE
from ingressctl.core.status import route_status
from tests.access.builders import secret
from tests.predictions import recordings
from tests.simulator.kserve.cluster import KServeCluster

KINDS = {"deployment": DEPLOYMENT, "service": SERVICE, "hpa": HPA, "ksvc": KNATIVE_SERVICE}
WRITE = re.compile(rf"^  w +\S+ kserve (\w+) ({'|'.join(KINDS)})/(\S+)", re.MULTILINE)
DEFAULT_TRAFFIC = [{"latestRevision": True, "percent": 100}]
UNSETTLED = "bk2/13-revert-slow"
"""The next edit was made while the pods of this one were starting."""
HISTORIES = {
    name: list(steps)
    for name, steps in itertools.groupby(recordings.list_steps(), lambda step: step.history)
    if name.startswith("b")
}


def read_writes(step):
    text = (step.dump.parent / "log.txt").read_text()
    section = text.partition(f"=== {step.history} {int(step.dump.name[:2])} ")[2]
    for verb, kind, name in WRITE.findall(section.partition("\n=== ")[0]):
        yield verb.replace("patch", "update"), KINDS[kind], name


def normalize(writes):
    """Return the writes that create, delete or replace a workload, with deletions as sets."""
    first = {}
    for verb, kind, name in writes:
        is_router = name == "g"  # its updates depend on the version of ingressctl beside it
        if verb != "update" or (kind in (DEPLOYMENT, KNATIVE_SERVICE) and not is_router):
            first.setdefault((kind, name), (verb, kind, name))
    normalized = []
    for (verb, kind), group in itertools.groupby(first.values(), lambda write: write[:2]):
        names = [name for _, _, name in group]
        normalized.append((verb, kind, set(names) if verb == "delete" else names))
    return normalized


def apply(step, cluster):
    """Apply the objects as they were stored, with the defaults of KServe's webhook."""
    config = cluster.installation.build_domain_config()[0]
    recorded = step.build_configuration()[0]
    cluster.apply(config | {"data": recorded["data"] | config["data"]})
    for obj in step.read_after():
        if route_status.is_kserve_kind(obj):
            fields = ("name", "namespace", "labels", "annotations")
            metadata = {key: value for key, value in obj["metadata"].items() if key in fields}
            manifest = {key: obj[key] for key in ("apiVersion", "kind", "spec")}
            cluster.apply(manifest | {"metadata": metadata})
    for ref in step.list_deleted():
        cluster.api.remove(ref)


def summarize(objects):
    """Return the workloads with their traffic, and the fields of the status that routes rely on."""
    summary = {}
    for obj in objects:
        ref, owner = ref_of(obj), controller_ref(obj)
        if ref.kind == "InferenceService":
            status = obj["status"]
            canaries = status.get("canaryStatuses", ())
            summary[ref] = (
                status.get("address"),
                [(item["name"], item["ready"], item.get("trafficPercent", 0)) for item in canaries],
                get_mapping(status, "components", "predictor").get("latestRolledoutRevision"),
            )
        is_workload = ref.group_kind in KINDS.values() and not is_alias(obj)
        if is_workload and owner and owner.group == "serving.kserve.io":
            summary[ref] = obj["spec"].get("traffic", DEFAULT_TRAFFIC)
    return summary


@pytest.mark.slow
@pytest.mark.parametrize("name", HISTORIES)
def test_the_stand_in_repeats_a_recorded_history(name):
    with KServeCluster("istio") as cluster:
        cluster.apply(recordings.RUNTIME, secret(namespace=name))
        cluster.pods.default_start_seconds = 6
        cluster.kserve.has_webhook = False  # the recordings have KServe's own traffic targets
        for step in HISTORIES[name]:
            cluster.kserve.writes.clear()
            apply(step, cluster)
            if step.name == UNSETTLED:
                cluster.run(4)
            else:
                cluster.settle()
            writes = ((verb, ref.group_kind, ref.name) for verb, ref in cluster.kserve.writes)
            assert normalize(writes) == normalize(read_writes(step)), step.name
            assert summarize(cluster.snapshot) == summarize(step.read_after()), step.name
