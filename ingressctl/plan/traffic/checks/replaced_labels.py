"""Report the objects that select a model by a label whose value KServe replaces on its pods."""

from collections.abc import Iterator, Mapping

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.kinds import INFERENCE_POOL, LEGACY_INFERENCE_POOL
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.refs import Raw, Ref, controller_of, labels_of, ref_of
from ingressctl.core.kinds import INFERENCE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.simulate import kserve_controller

_SELECTORS = {
    ("security.istio.io", "AuthorizationPolicy"): "selector",
    ("security.istio.io", "PeerAuthentication"): "selector",
    ("security.istio.io", "RequestAuthentication"): "selector",
    ("networking.istio.io", "EnvoyFilter"): "workloadSelector",
    ("networking.istio.io", "Sidecar"): "workloadSelector",
    ("networking.k8s.io", "NetworkPolicy"): "podSelector",
    INFERENCE_POOL: "selector",
    LEGACY_INFERENCE_POOL: "selector",
    SERVICE: "selector",
}
_OWN_LABELS = ("app", "component")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each missed model. An object that selects other pods may be meant only for those."""
    for kind, field in _SELECTORS.items():
        for ref, obj in context.list_objects(kind):
            if controller_of(obj):
                continue
            selector = _read_selector(get_mapping(obj, "spec", field))
            for model, key, value in _iter_missed(selector, ref.namespace, context):
                yield Finding.of(
                    codes.POLICY_SELECTS_REPLACED_LABEL,
                    ref,
                    model,
                    path=f"spec.{field}",
                    selecting=ref.kind,
                    model=str(model),
                    key=key,
                    value=value,
                    name=model.name,
                ).lower_if(bool(pod_templates.find(selector, context.reader, ref.namespace)))


def _read_selector(field: Raw) -> Mapping[str, str]:
    """Return the labels that a selector requires, in whichever form its kind has them."""
    required = {
        get_text(item, "key"): item["values"][0]
        for item in list_items(field, "matchExpressions")
        if item.get("operator") == "In" and len(get_list(item, "values")) == 1
    }
    plain = {key: value for key, value in field.items() if isinstance(value, str)}
    return {
        **required,
        **plain,
        **get_mapping(field, "labels"),
        **get_mapping(field, "matchLabels"),
    }


def _iter_missed(
    selector: Mapping[str, str], namespace: str, context: CheckContext
) -> Iterator[tuple[Ref, str, str]]:
    """Yield each model that only a replaced label keeps from matching, with that label."""
    own = {key: selector[key] for key in _OWN_LABELS if key in selector}
    reader, now = context.reader, context.simulation.now
    if not (own and now):
        return
    by_label = reader.derived(_index_models, _index_models)
    meant = (ref for key in own for ref in by_label.get((namespace, key, str(own[key])), ()))
    for ref in sorted({ref for ref in meant if ref in context.steps}):
        model = reader.get(ref) or {}
        declared = _read_declared(model)
        outcome = kserve_controller.reconcile(model, reader, now)
        for workload in kserve_controller.list_workloads(outcome):
            actual = labels_of(get_mapping(workload, "spec", "template"))
            expected = {**actual, **declared.get(actual.get("component", ""), {})}
            replaced = [key for key in own if actual.get(key, own[key]) != own[key]]
            if replaced and selector.items() <= expected.items():
                yield ref, replaced[0], actual[replaced[0]]
                break


def _index_models(reader: Reader) -> Mapping[tuple[str, ...], list[Ref]]:
    """Return the models by their namespace, and the key and value of a replaced label."""
    index: dict[tuple[str, ...], list[Ref]] = {}
    for model in reader.list(INFERENCE_SERVICE):
        ref = ref_of(model)
        for labels in _read_declared(model).values():
            for key in labels.keys() & _OWN_LABELS:
                index.setdefault((ref.namespace, key, str(labels[key])), []).append(ref)
    return index


def _read_declared(model: Raw) -> Mapping[str, Mapping[str, str]]:
    """Return the labels that a model declares for each of its components."""
    return {
        name: {**labels_of(model), **get_mapping(model, "spec", name, "labels")}
        for name in COMPONENTS
    }
