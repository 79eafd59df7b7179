"""Predict the status that Kubernetes and Knative give a workload once its new pods are ready."""

from typing import Any

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.knative import names
from ingressctl.api.knative.admission import defaulting
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import Raw, controller_ref, kind_of, labels_of, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import HTTP_PROXY, HTTP_ROUTE
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec

_COUNTS = ("replicas", "updatedReplicas", "readyReplicas", "availableReplicas")
_KNATIVE_CONDITIONS = ("Ready", "RoutesReady", "ConfigurationsReady")
_REASON = "AssumedReady"


def start_deployment(obj: Raw) -> Raw:
    """Return a Deployment whose pods all have the current template and are ready."""
    conditions = [
        {"type": kind, "status": "True", "reason": _REASON} for kind in ("Available", "Progressing")
    ]
    counts = dict.fromkeys(_COUNTS, get_spec(obj).get("replicas") or 1)
    return _with_status(obj, {**counts, "conditions": conditions})


def awaits_gateway(obj: Raw) -> bool:
    """Return whether a gateway has yet to report on a route. A mesh may not exist to do so."""
    parents = get_spec(obj).get("parentRefs") or ()
    is_for_mesh = any(parent.get("kind") == "Service" for parent in parents)
    return kind_of(obj) in (HTTP_ROUTE, HTTP_PROXY) and not (obj.get("status") or is_for_mesh)


def accept_route(obj: Raw) -> Raw:
    """Return an HTTPRoute or HTTPProxy that all of its gateways have accepted."""
    if kind_of(obj) == HTTP_PROXY:
        return {**obj, "status": {"conditions": [{"type": "Valid", "status": "True"}]}}
    parents = get_spec(obj).get("parentRefs") or ()
    conditions = [
        {"type": kind, "status": "True", "reason": _REASON} for kind in ("Accepted", "ResolvedRefs")
    ]
    entries = [{"parentRef": parent, "conditions": conditions} for parent in parents]
    return {**obj, "status": {"parents": entries}}


def start_revision(obj: Raw, reader: Reader) -> Raw:
    """Return a Knative Service whose template has become a new, ready revision."""
    name, status = ref_of(obj).name, obj.get("status") or {}
    # An export may lack the Knative Service, but its owner's status names the same revision.
    owner = reader.get(controller_ref(obj) or ref_of(obj)) or {}
    components = get_mapping(owner.get("status"), "components").values()
    known = (
        *(status.get(key) for key in ("latestCreatedRevisionName", "latestReadyRevisionName")),
        *(item.get("latestCreatedRevision") for item in components),
    )
    last = names.find_last_generation(name, map(str, known))
    revision = ref_of(get_spec(obj).get("template") or {}).name
    return _set_latest_revision(obj, revision or names.build_revision_name(name, last + 1), reader)


def continue_revisions(obj: Raw, previous: Raw, reader: Reader, *, has_new_pods: bool) -> Raw:
    """Return a Knative Service whose latest revision follows that of its previous manifest.

    The object itself is returned if it names its revision, or would get that number anyway.
    """
    name = ref_of(obj).name
    if ref_of(get_spec(obj).get("template") or {}).name:
        return obj
    old, new = (
        names.find_last_generation(name, [names.predict_latest_revision(item)])
        for item in (previous, obj)
    )
    expected = old + 1 if has_new_pods else old
    if new >= expected:
        return obj
    return _set_latest_revision(obj, names.build_revision_name(name, expected), reader)


def _set_latest_revision(obj: Raw, revision: str, reader: Reader) -> Raw:
    status = obj.get("status") or {}
    ready = {
        "conditions": [{"type": kind, "status": "True"} for kind in _KNATIVE_CONDITIONS],
        "latestCreatedRevisionName": revision,
        "latestReadyRevisionName": revision,
    }
    return update_route({**obj, "status": {**status, **ready}}, reader)


def update_route(obj: Raw, reader: Reader) -> Raw:
    """Return a Knative Service whose status has the traffic and URLs that its spec asks for."""
    status, ref = dict(obj.get("status") or {}), ref_of(obj)
    if not status and (revision := _find_exported_revision(obj, reader)):
        return _set_latest_revision(obj, revision, reader)
    if not (latest := status.get("latestReadyRevisionName")):
        return obj
    status["traffic"] = []
    for target in defaulting.default_service_traffic(get_spec(route_pins.apply(obj))):
        url = predict_url(obj, reader, target["tag"]) if target.get("tag") else ""
        revision = target.get("revisionName") or latest
        status["traffic"].append(
            {**target, "revisionName": revision} | ({"url": url} if url else {})
        )
    if url := predict_url(obj, reader):
        internal = naming.internal_host(ref.name, ref.namespace, reader.settings.cluster_domain)
        status |= {"url": url, "address": status.get("address") or {"url": f"http://{internal}"}}
    return _with_status(obj, status)


def _find_exported_revision(obj: Raw, reader: Reader) -> str:
    """Return the ready revision that the status of a Knative Service's exported owner names."""
    owner, component = controller_ref(obj), labels_of(obj).get("component", "")
    if owner is None or owner not in reader.settings.exported:
        return ""
    return get_text(reader.get(owner), "status", "components", component, "latestReadyRevision")


def predict_url(obj: Raw, reader: Reader, tag: str = "") -> str:
    """Return the URL of a Knative Service or of its tag, or "" if Knative cannot render one."""
    try:
        host = knative_hosts.render_object_host(obj, reader, tag)
    except naming.InvalidNameError, ConfigError:
        return ""
    was_secure = str((obj.get("status") or {}).get("url")).startswith("https:")
    is_local = service_hosts.is_qualified(host, reader.settings.cluster_domain)
    return f"{'https' if was_secure and not is_local else 'http'}://{host}"


def _with_status(obj: Raw, status: dict[str, Any]) -> Raw:
    generation = obj["metadata"].get("generation")
    return {**obj, "status": status | ({"observedGeneration": generation} if generation else {})}
