"""The `render` stage: compare every workload object, and the pods that the webhook completes.

The recorded objects contain the API server's defaults, so both sides get them before they are
compared.
"""

import base64
import copy
import json
from collections.abc import Iterable, Iterator
from dataclasses import replace

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, controller_of, is_alias, ref_of
from ingressctl.core.kinds import COLLECTOR, CONFIG_MAP, KNATIVE_SERVICE, SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source import scaling
from ingressctl.core.source.pod_mutation import PodMutation
from ingressctl.sources.kserve.pods import mutator
from tests.cases import comparison, select_stage, server_defaults
from tests.cases.case_loader import DEFAULT_COMPAT, CaseRun
from tests.cases.results import Result

DEPLOYMENT = ("apps", "Deployment")
KINDS = (DEPLOYMENT, SERVICE, KNATIVE_SERVICE, COLLECTOR, CONFIG_MAP, *scaling.KINDS)
REVISION_FIELDS = ("containerConcurrency", "timeoutSeconds", "responseStartTimeoutSeconds")
INJECTED_CONTAINERS = ("agent", "modelcar")

RECORDED_CONFIG = {
    "autoscaler": {
        "scaleUpStabilizationWindowSeconds": "0",
        "scaleDownStabilizationWindowSeconds": "300",
    },
    "opentelemetryCollector": {"metricScalerEndpoint": "keda-otel-scaler.keda.svc:4318"},
}
"""The keys that were present during recording unless a case sets them, and have no default."""
RECORDED_MODELCAR = {"enableModelcar": True, "uidModelcar": 1010}
"""The settings that a case's storageInitializer key was merged into."""


def run_case(run: CaseRun, settings: Settings) -> Result:
    """Reconcile the input, then send a pod of each workload through the mutator."""
    case = {
        **run.case,
        "input": _add_recorded_config(run.case["input"]),
        "updates": [_add_recorded_config(text) for text in run.case.get("updates", ())],
    }
    result = select_stage.run_case(replace(run, case=case), settings)
    result.objects = [
        obj
        for kind in KINDS
        for obj in result.snapshot.list(kind)
        if controller_of(obj) and not is_alias(obj)
    ]
    listed = set(map(ref_of, comparison.parse_documents(run.expect.get("expected"))))
    for pod in _list_pods(result.snapshot):
        mutation = mutate_pod(pod, result.snapshot, settings)
        result.objects += [obj for obj in mutation.applies if ref_of(obj) in listed]
        if mutation.refusal:
            result.faults.append(mutation.refusal)
        else:
            again = mutate_pod(mutation.pod, result.snapshot, settings)
            assert again.pod == mutation.pod, "a second mutation changes the pod"
            result.pods.append(mutation.pod)
    return result


def _add_recorded_config(text: str) -> str:
    documents = comparison.parse_documents(text)
    for data in (obj["data"] for obj in documents if ref_of(obj).name == configmaps.NAME):
        for key, value in RECORDED_CONFIG.items():
            data.setdefault(key, json.dumps(value))
        own = json.loads(data.get("storageInitializer", "{}"))
        data["storageInitializer"] = json.dumps(RECORDED_MODELCAR | own)
    return "\n---\n".join(map(json.dumps, documents))


def _list_pods(world: Snapshot) -> Iterator[Raw]:
    for obj in (*world.list(DEPLOYMENT), *world.list(KNATIVE_SERVICE)):
        template, ref = server_defaults.apply_defaults(obj)["spec"]["template"], ref_of(obj)
        metadata = {
            "generateName": f"{ref.name}-",
            "namespace": ref.namespace,
            **{key: template["metadata"].get(key, {}) for key in ("labels", "annotations")},
        }
        spec = {key: value for key, value in template["spec"].items() if key not in REVISION_FIELDS}
        yield {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}


def mutate_pod(pod: Raw, world: Snapshot, settings: Settings) -> PodMutation:
    """Run the mutator as the webhook does, fetching what it needs from the snapshot."""
    fetched: dict[Ref, Raw | None] = {}
    while (result := mutator.mutate(pod, snapshot=world, settings=settings, fetched=fetched)).needs:
        assert fetched.keys().isdisjoint(result.needs)
        fetched |= {ref: _encode_string_data(world.get(ref)) for ref in result.needs}
    return result


def _encode_string_data(obj: Raw | None) -> Raw | None:
    if obj is None or "stringData" not in obj:
        return obj
    data = {
        key: base64.b64encode(text.encode()).decode() for key, text in obj["stringData"].items()
    }
    return {**obj, "data": obj.get("data", {}) | data}


def evaluate(run: CaseRun, result: Result) -> list[str]:
    """Return a message for each object or pod that differs from the expected one."""
    failures = []
    if "expected" in run.expect:
        expected = _parse_expected(run, "expected")
        failures += comparison.compare_objects(_prepare(result.objects or ()), _prepare(expected))
    if "pod" in run.expect:
        expected = _parse_expected(run, "pod")
        failures += comparison.compare_objects(_name_pods(result.pods), _name_pods(expected))
    return failures


def _parse_expected(run: CaseRun, key: str) -> list[Raw]:
    """Return the expected objects, under `better` with the shutdown defaults that KServe lacks."""
    objects = copy.deepcopy(comparison.parse_documents(run.expect[key]))
    if not run.compat.startswith(DEFAULT_COMPAT):
        return objects
    for obj in objects:
        if obj["kind"] == "Deployment":
            _add_shutdown_defaults(obj["spec"]["template"]["spec"])
        elif obj["kind"] == "Pod" and "app" in obj["metadata"]["labels"]:  # in Standard mode
            _add_shutdown_defaults(obj["spec"])
    return objects


def _add_shutdown_defaults(pod: Raw) -> None:
    if pod.get("terminationGracePeriodSeconds", 30) == 30:
        pod["terminationGracePeriodSeconds"] = 65
    for container in pod["containers"]:
        if not container["name"].startswith(INJECTED_CONTAINERS):
            container.setdefault("lifecycle", {}).setdefault("preStop", {"sleep": {"seconds": 5}})


def _prepare(objects: Iterable[Raw]) -> Iterator[Raw]:
    """Apply the defaults, and compare the data of a ConfigMap as its spec."""
    for obj in objects:
        yield {**obj, "spec": obj["data"]} if "data" in obj else server_defaults.apply_defaults(obj)


def _name_pods(pods: Iterable[Raw]) -> Iterator[Raw]:
    """Name each pod after its workload, so that they can be matched."""
    for pod in _prepare(pods):
        labels = pod["metadata"]["labels"]
        name = labels.get("app") or labels["component"]
        yield {**pod, "metadata": {**pod["metadata"], "name": name}}
