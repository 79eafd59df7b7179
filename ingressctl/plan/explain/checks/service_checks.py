"""Check that a backend Service leads to pods, and to a port on which they listen.

Files show only some of a cluster's pods. A Service is reported only if a similar workload shows
which pods it was meant to select.
"""

from collections.abc import Iterator, Mapping

from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw, Ref, controller_of, is_alias, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.routing.pod_templates import PodTemplate
from ingressctl.providers.istio import subsets

_NAME_KEYS = ("app", "app.kubernetes.io/name", "istio")
_OWNER_KEYS = {
    "serving.kserve.io/inferenceservice": inferenceservices.KIND,
    "serving.knative.dev/service": KNATIVE_SERVICE,
}
_STANDARD_PREFIX = "isvc."
"""In Standard mode, a component's pods have the label ``app: isvc.NAME``."""


def check(service: Raw, port: int, reader: Reader) -> Iterator[Finding]:
    """Report a user-written Service whose selector or target port matches no pod."""
    ref, selector = ref_of(service), pod_templates.get_selector(service)
    if controller_of(service) or is_alias(service) or not pod_templates.can_evaluate(selector):
        return
    if selected := pod_templates.find(selector, reader, ref.namespace):
        yield from _check_target_port(service, port, selected)
    elif remedy := _suggest_selector(ref, selector, reader):
        yield Finding.of(
            codes.SERVICE_SELECTS_NO_PODS,
            ref,
            path="spec.selector",
            service=str(ref),
            selector=pod_templates.format_selector(selector),
            remedy=remedy,
        )


def check_subset(route: Ref, service: Raw, subset: str, reader: Reader) -> Iterator[Finding]:
    """Report a subset that matches none of the Service's workloads in the input."""
    ref, selector = ref_of(service), pod_templates.get_selector(service)
    host = naming.internal_host(ref.name, ref.namespace, reader.settings.cluster_domain)
    labels = next(iter(subsets.list_labels(subset, host, reader)), {})
    if not (pod_templates.can_evaluate(selector) and pod_templates.can_evaluate(labels)):
        return
    selected = pod_templates.find(selector, reader, ref.namespace)
    if any(labels.items() <= template.labels.items() for template in selected):
        return
    # Argo Rollouts labels its stable and canary pods itself.
    if not selected or any(template.ref.kind == "Rollout" for template in selected):
        return
    pairs = (pair for template in selected for pair in template.labels.items())
    present = {f"{key}={value}" for key, value in pairs if key in labels}
    yield Finding.of(
        codes.SUBSET_SELECTS_NO_PODS,
        route,
        service=str(ref),
        subset=subset,
        labels=pod_templates.format_selector(labels),
        present=", ".join(sorted(present)) or "none of these keys",
    ).lower_if(presence.may_be_installed(ref.namespace, reader.snapshot))


def get_target_port(service: Raw, port: int) -> int | str | None:
    """Return the pod port behind a Service port, or None if there is no such Service port."""
    ports = get_spec(service).get("ports") or ()
    found = next((item for item in ports if item.get("port") == port), None)
    return None if found is None else found.get("targetPort") or port


def _suggest_selector(ref: Ref, selector: Mapping[str, str], reader: Reader) -> str:
    """Return the fix for a selector that matches no template, or "" if it may match other pods."""
    if str(selector.get("app")).startswith(_STANDARD_PREFIX) or selector.keys() & _OWNER_KEYS:
        is_wrong = _names_missing_model(ref.namespace, selector, reader)
        return "select the pods of an existing model, by its current name" if is_wrong else ""
    if ("apps", "Deployment", *ref[2:]) in reader.settings.pruned:
        return "delete the Service and its routes too, or keep the Deployment"
    templates = pod_templates.list_templates(reader, ref.namespace)
    meant = next((item for item in templates if item.ref.name == ref.name), None)
    if meant is None and not presence.may_be_installed(ref.namespace, reader.snapshot):
        meant = next((item for item in templates if is_similar(selector, item)), None)
    return describe_labels(meant) if meant else ""


def describe_labels(template: PodTemplate) -> str:
    """Suggest the labels of a workload's pods as a selector."""
    labels = pod_templates.format_selector(template.labels) or "none"
    return f"use the pod labels of {template.ref}: {labels}"


def _names_missing_model(namespace: str, selector: Mapping[str, str], reader: Reader) -> bool:
    refs = [
        Ref(*kind, namespace, selector[key]) for key, kind in _OWNER_KEYS.items() if key in selector
    ]
    if (app := str(selector.get("app"))).startswith(_STANDARD_PREFIX):
        name = app.removeprefix(_STANDARD_PREFIX)
        if reader.exists(Ref(*KNATIVE_SERVICE, namespace, name)):
            return True
        refs.append(Ref(*SERVICE, namespace, name))
    has_models = any(reader.has_any(kind, namespace) for kind in _OWNER_KEYS.values())
    return has_models and any(presence.is_missing(ref, reader) for ref in refs)


def is_similar(selector: Mapping[str, str], template: PodTemplate) -> bool:
    """Return whether a selector that misses a workload was probably meant for it."""
    if "istio" in selector and template.is_gateway:
        return True
    pairs = ((selector.get(key), template.labels.get(key)) for key in _NAME_KEYS)
    return any(
        wanted == actual or (spelling.suggest(wanted, (actual,)) and not _extends(wanted, actual))
        for wanted, actual in ((str(one), str(other)) for one, other in pairs if one and other)
    )


def _extends(one: str, other: str) -> bool:
    """Return whether one name is the other plus a suffix.

    For example, `wiki-db` is another application than `wiki`, and not a misspelling of it.
    """
    return one.startswith(f"{other}-") or other.startswith(f"{one}-")


def _check_target_port(service: Raw, port: int, selected: list[PodTemplate]) -> Iterator[Finding]:
    """Report a `targetPort` that the selected pods do not have.

    A pod may listen on a port that it does not declare, but a name must be declared.
    """
    target = get_target_port(service, port)
    declared = [item for template in selected for item in template.ports]
    field = "name" if isinstance(target, str) else "containerPort"
    if target is None or any(item.is_gateway for item in selected):
        return
    if any(item.get(field) == target for item in declared) or not (declared or field == "name"):
        return
    ref = ref_of(service)
    numbers = ", ".join(sorted({str(item.get("containerPort")) for item in declared})) or "none"
    yield Finding.of(
        codes.PORT_NOT_SERVED,
        ref,
        path="spec.ports",
        problem=f"{ref} sends port {port} to port {target}, which {selected[0].ref} does not have",
        remedy=f"set targetPort to a port of the pods (declared: {numbers}), or declare this one",
    )
