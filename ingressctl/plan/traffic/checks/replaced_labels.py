"""Report the policies that select a model by a label whose value KServe replaces on its pods."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.refs import Ref, labels_of, ref_of
from ingressctl.core.kinds import INFERENCE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.simulate import kserve_controller

_SELECTORS = {
    ("security.istio.io", "AuthorizationPolicy"): "selector",
    ("security.istio.io", "PeerAuthentication"): "selector",
    ("security.istio.io", "RequestAuthentication"): "selector",
    ("networking.k8s.io", "NetworkPolicy"): "podSelector",
}
_OWN_LABELS = ("app", "component")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each missed model. A policy that selects other pods may be meant only for those."""
    for kind, field in _SELECTORS.items():
        for ref, policy in context.list_objects(kind):
            selector = get_mapping(policy, "spec", field, "matchLabels")
            for model, key, value in _iter_missed(selector, ref.namespace, context):
                yield Finding.of(
                    codes.POLICY_SELECTS_REPLACED_LABEL,
                    ref,
                    model,
                    path=f"spec.{field}",
                    model=str(model),
                    key=key,
                    value=value,
                    name=model.name,
                ).lower_if(bool(pod_templates.find(selector, context.reader, ref.namespace)))


def _iter_missed(
    selector: Mapping[str, str], namespace: str, context: CheckContext
) -> Iterator[tuple[Ref, str, str]]:
    """Yield each model that only a replaced label keeps from matching, with that label."""
    own = {key: selector[key] for key in _OWN_LABELS if key in selector}
    reader, now = context.reader, context.simulation.now
    if not (own and now):
        return
    for model in reader.list(INFERENCE_SERVICE, namespace):
        declared = {
            name: {**labels_of(model), **get_mapping(model, "spec", name, "labels")}
            for name in COMPONENTS
        }
        is_meant = any(
            item in labels.items() for item in own.items() for labels in declared.values()
        )
        if not is_meant or ref_of(model) not in context.steps:
            continue
        outcome = kserve_controller.reconcile(model, reader, now)
        for workload in kserve_controller.list_workloads(outcome):
            actual = labels_of(get_mapping(workload, "spec", "template"))
            expected = {**actual, **declared.get(actual.get("component", ""), {})}
            replaced = [key for key in own if actual.get(key, own[key]) != own[key]]
            if replaced and selector.items() <= expected.items():
                yield ref_of(model), replaced[0], actual[replaced[0]]
                break
