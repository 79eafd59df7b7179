"""Admission for the `validate`, `default`, `admit-runtime` and `select` stages.

Documents are admitted in order, each against those stored before it, as on an API server with the
webhooks installed.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

import yaml

from ingressctl.api import admission
from ingressctl.api.admission import Differs, FieldError
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.compat.differences import Compat
from tests.cases import comparison
from tests.cases.case_loader import CaseRun

DEFAULT_CONFIG = {"security": '{"autoMountServiceAccountToken": true}'}
"""Keys of KServe's default ConfigMap that the cases omit."""

RUNTIMES = frozenset({"ServingRuntime", "ClusterServingRuntime"})
ADMITTED = RUNTIMES | {"InferenceService"}


@dataclass
class AdmissionState:
    """The stored objects, and the errors of the rejected ones."""

    stored: dict[Ref, Raw] = field(default_factory=dict)
    refused: dict[Ref, tuple[FieldError, ...]] = field(default_factory=dict)

    @property
    def messages(self) -> list[str]:
        return [refusal.message for errors in self.refused.values() for refusal in errors]


def get_switch_predicate(run: CaseRun) -> Differs:
    return Compat.parse(run.compat).is_enabled


def admit(
    documents: Iterable[Raw], *, run: CaseRun, stored: Mapping[Ref, Raw] = {}
) -> AdmissionState:
    """Admit the documents in order, on top of the stored objects.

    Kinds without a webhook are stored unchanged. Rejected documents are not stored.
    """
    after = AdmissionState(dict(stored))
    for document in documents:
        _put(document, after, get_switch_predicate(run))
    return after


def _put(document: Raw, after: AdmissionState, differs: Differs) -> None:
    ref = ref_of(document)
    if document.get("kind") not in ADMITTED:
        after.stored[ref] = document
        return
    old = after.stored.get(ref)
    admitted = admission.admit(
        document,
        old=old,
        operation="create" if old is None else "update",
        config=DEFAULT_CONFIG | get_config_data(after.stored.values()),
        differs=differs,
        peers=[obj for obj in after.stored.values() if obj.get("kind") in RUNTIMES],
    )
    if admitted.refusals:
        after.refused[ref] = admitted.refusals
    else:
        after.stored[ref] = admitted.stored


def get_config_data(objects: Iterable[Raw]) -> dict[str, str]:
    """Return the data of inferenceservice-config, or {} if it is absent."""
    for obj in objects:
        if (obj.get("kind"), ref_of(obj).name) == ("ConfigMap", "inferenceservice-config"):
            return dict(obj.get("data") or {})
    return {}


def validate(run: CaseRun) -> list[str]:
    """Validate the service without defaulting it and return the error messages."""
    documents = comparison.parse_documents(run.case["input"])
    services = [obj for obj in documents if obj["kind"] == "InferenceService"]
    operation = run.case["operation"]
    refusals = admission.validate(
        services[-1],
        old=services[0] if operation == "update" else None,
        operation=operation,
        config=get_config_data(documents),
        differs=get_switch_predicate(run),
    )
    return [refusal.message for refusal in refusals]


def default(run: CaseRun) -> list[Raw]:
    """Default the services, keeping only their name and deployment mode."""
    documents = comparison.parse_documents(run.case["input"])
    config, differs = DEFAULT_CONFIG | get_config_data(documents), get_switch_predicate(run)
    return [
        _keep_name_and_mode(admission.default(obj, config=config, differs=differs))
        for obj in documents
        if obj["kind"] == "InferenceService"
    ]


def _keep_name_and_mode(obj: Raw) -> Raw:
    meta = obj["metadata"]
    mode = (meta.get("annotations") or {}).get(MODE_ANNOTATION)
    kept = {"name": meta["name"], "namespace": meta["namespace"]}
    return {
        "apiVersion": obj["apiVersion"],
        "kind": obj["kind"],
        "metadata": kept | ({"annotations": {MODE_ANNOTATION: mode}} if mode else {}),
    }


def compare_stored(stored: Raw | None, expected: str) -> list[str]:
    """Compare the labels, annotations and spec of the stored InferenceService."""
    if stored is None:
        return ["admission stored no object"]
    expected_object = yaml.load(expected, yaml.CSafeLoader)
    return [f"stored: {failure}" for failure in comparison.compare_object(stored, expected_object)]
