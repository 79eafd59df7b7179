"""Explain why a service or graph has no public URL, and name its URL inside the cluster."""

from collections.abc import Iterator, Mapping
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    COMPONENTS,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
)
from ingressctl.api.refs import Raw, Ref, kind_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import findings, naming
from ingressctl.core.kinds import KNATIVE_SERVICE, OPENSHIFT_ROUTE
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import Request
from ingressctl.plan.explain.hints import addressees
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.plan.simulate import openshift_ai
from ingressctl.sources import registry
from ingressctl.sources.kserve.common import configuration


def explain(obj: Raw, request: Request, reader: Reader) -> Hint | None:
    """Return the label or setting that keeps an object private, and its in-cluster URL."""
    if _is_left_to_openshift(obj, reader) and labels_of(obj).get(KSERVE_VISIBILITY) == "exposed":
        return _explain_openshift_route(ref_of(obj), reader)
    if _asks_private_explainer(obj, request, reader):
        return _explain_private_explainer(obj, request, reader)
    found = next(_iter_reasons(obj, request, reader), None)
    if found is None:
        return _explain_withheld(obj, request, reader)
    cause = f"{ref_of(obj)} is cluster-local, so no public gateway serves it: {found.cause}"
    fix = f"{found.fix} to publish it"
    if address := _find_address(obj, reader):
        url = address + addressees.get_api_path(request)
        fix = f"call {url} from inside the cluster, or {fix}"
    return Hint(cause, fix)


def _asks_private_explainer(obj: Raw, request: Request, reader: Reader) -> bool:
    """Return whether the host is the explainer's, and only that part of the service is private."""
    visibility = registry.find_visibility(obj, reader)
    is_only_part = bool(visibility.private_backends) and not visibility.is_private
    return is_only_part and _select_component(obj, request) == "explainer"


def _explain_private_explainer(obj: Raw, request: Request, reader: Reader) -> Hint:
    ref = ref_of(obj)
    host = naming.internal_host(
        f"{ref.name}-explainer", ref.namespace, reader.settings.cluster_domain
    )
    return Hint(
        f"the explainer of {ref} is cluster-local, so no public gateway serves it",
        f"call http://{host}{addressees.get_api_path(request)} from inside the cluster, or remove "
        "the visibility label in spec.explainer.labels to publish it",
    )


def _explain_withheld(obj: Raw, request: Request, reader: Reader) -> Hint | None:
    """Return why an object without the label is treated as a private one, if it is."""
    visibility = registry.find_visibility(obj, reader)
    if not visibility.is_private or visibility.reason is None:
        return None
    reason, fix = visibility.reason, findings.format_help(visibility.reason)
    if address := _find_address(obj, reader):
        fix = f"call {address}{addressees.get_api_path(request)} from inside the cluster, or {fix}"
    return Hint(
        f"{ref_of(obj)} is not published: {findings.format_message(reason)} ({reason.code})", fix
    )


def explain_wrong_address(obj: Raw, request: Request, reader: Reader) -> Hint | None:
    """Return the in-cluster URL of an object, if a request uses another cluster-local host."""
    address = _find_address(obj, reader)
    if not address or urlsplit(address).hostname == request.bare_host:
        return None
    cause = f"inside the cluster, {ref_of(obj)} answers at {address}"
    return Hint(cause, f"call {address}{addressees.get_api_path(request)}")


def _is_left_to_openshift(obj: Raw, reader: Reader) -> bool:
    """Return whether only a Route of OpenShift AI can publish the object."""
    return (
        addressees.is_standard(obj)
        and openshift_ai.is_installed(reader.snapshot, reader.settings)
        and configuration.load_ingress_or_default(reader).disableIngressCreation
    )


def _explain_openshift_route(ref: Ref, reader: Reader) -> Hint:
    route = reader.get(Ref(*OPENSHIFT_ROUTE, ref.namespace, ref.name))
    cause = f"OpenShift AI publishes {ref} through a Route"
    if host := get_text(route, "spec", "host"):
        return Hint(cause, f"call https://{host}")
    return Hint(
        f"{cause} whose host is unknown, so this URL is not checked and may answer",
        f"once it is deployed, see kubectl get route {ref.name} -n {ref.namespace}",
    )


def _iter_reasons(obj: Raw, request: Request, reader: Reader) -> Iterator[Hint]:
    """Yield each label or setting that applies, with the edit that undoes it."""
    if _is_left_to_openshift(obj, reader):
        label = f"{KSERVE_VISIBILITY}: exposed"
        yield Hint(f"OpenShift AI creates a Route only for the label {label}", "set that label")
    if label := _find_label(labels_of(obj), obj, reader):
        yield Hint(f"it has the label {label}: {CLUSTER_LOCAL}", "remove the label")
    if addressees.is_standard(obj):
        yield from _iter_standard_settings(reader)
        return
    component = _select_component(obj, request)
    own_labels = get_mapping(obj, "spec", component, "labels")
    if label := _find_label(own_labels, obj, reader):
        yield Hint(f"spec.{component}.labels has {label}: {CLUSTER_LOCAL}", "remove the label")


def _select_component(obj: Raw, request: Request) -> str:
    """Return the component that the host names, or else the one that requests reach first."""
    for component in COMPONENTS:
        if addressees.find_word(f"{ref_of(obj).name}-{component}", request.bare_host):
            return component
    return "transformer" if get_spec(obj).get("transformer") else "predictor"


def _find_label(labels: Mapping[str, str], obj: Raw, reader: Reader) -> str:
    """Return the visibility label that is cluster-local and has an effect on the object, or ""."""
    effective: tuple[str, ...]
    if kind_of(obj) == KNATIVE_SERVICE:
        effective = (KNATIVE_VISIBILITY,)
    elif reader.is_enabled(Switch.BOTH_VISIBILITY_LABELS):
        effective = (KSERVE_VISIBILITY, KNATIVE_VISIBILITY)
    else:
        effective = (KSERVE_VISIBILITY if addressees.is_standard(obj) else KNATIVE_VISIBILITY,)
    return next((key for key in effective if labels.get(key) == CLUSTER_LOCAL), "")


def _iter_standard_settings(reader: Reader) -> Iterator[Hint]:
    ingress = configuration.load_ingress_or_default(reader)
    if ingress.disableIngressCreation:
        yield Hint(f"{configmaps.NAME} sets ingress.disableIngressCreation", "unset that")
    if ingress.ingressDomain in ("svc.cluster.local", f"svc.{reader.settings.cluster_domain}"):
        cause = f"ingress.ingressDomain in {configmaps.NAME} is {ingress.ingressDomain}"
        yield Hint(cause, "set a public domain")


def _find_address(obj: Raw, reader: Reader) -> str:
    """Return the in-cluster URL without a path, or "" if none is published yet."""
    ref, status = ref_of(obj), get_mapping(obj, "status")
    domain = reader.settings.cluster_domain
    if ref.group_kind == KNATIVE_SERVICE:
        return f"http://{naming.internal_host(ref.name, ref.namespace, domain)}"
    url = urlsplit(str(get_mapping(status, "address").get("url") or status.get("url") or ""))
    is_local = naming.is_in_cluster(url.hostname or "", domain)
    return f"{url.scheme}://{url.netloc}" if is_local else ""
