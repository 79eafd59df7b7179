"""Predict the two things that OpenShift AI adds to KServe and that decide who reaches a model.

Its own controller keeps an OpenShift Route for each service that is labeled `exposed`, and an
annotation puts a proxy that requires a token into the model's pods.

The host of a new Route is predicted only if another model's Route shows the router's domain. An
edit of the annotation is reported as not checked.
"""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, labels_of, ref_of
from ingressctl.core.kinds import CONFIG_MAP, OPENSHIFT_ROUTE, SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.privacy_signs import OPENSHIFT_AI_NAMESPACES
from ingressctl.plan.simulate.engine import Simulation

PROXY_PORT = 8443


def is_installed(snapshot: Snapshot, settings: Settings) -> bool:
    """Return whether OpenShift AI writes the cluster's routes."""
    if settings.controller.routes.has_providers:  # ingressctl's own providers can write Routes too
        return False
    return settings.config_namespace in OPENSHIFT_AI_NAMESPACES or bool(_list_routes(snapshot))


def may_be_installed(snapshot: Snapshot, settings: Settings) -> bool:
    """Return False if ingressctl writes the routes, or KServe's ConfigMap is another platform's."""
    has_config = snapshot.get(Ref(*CONFIG_MAP, settings.config_namespace, configmaps.NAME))
    is_unknown = not (has_config or settings.controller.routes.has_providers)
    return is_unknown or is_installed(snapshot, settings)


def requires_token(service: Raw, snapshot: Snapshot, settings: Settings) -> bool:
    """Return whether a proxy in the service's pods refuses anonymous requests."""
    is_requested = inferenceservices.is_openshift_auth_requested(service)
    return is_requested and is_installed(snapshot, settings)


def is_proxy_port(backend: Raw, port: object, snapshot: Snapshot, settings: Settings) -> bool:
    """Return whether a Service's port leads to that proxy. Predicted Services do not list it."""
    owner = controller_ref(backend) if port == PROXY_PORT else None
    return owner is not None and requires_token(snapshot.get(owner) or {}, snapshot, settings)


def update_routes(
    simulation: Simulation, edited: Iterable[Ref], base: Snapshot, settings: Settings
) -> Simulation:
    """Create, update or delete the Route of each edited service."""
    services = sorted(ref for ref in edited if ref.group_kind == inferenceservices.KIND)
    if not (services and is_installed(base, settings)):
        return simulation
    snapshot = simulation.snapshot
    domain = _find_router_domain(base)
    written: list[Raw] = []
    deleted: list[Ref] = []
    for owner in services:
        service, ref = snapshot.get(owner) or {}, Ref(*OPENSHIFT_ROUTE, owner.namespace, owner.name)
        stored = snapshot.get(ref)
        if stored is not None and controller_ref(stored) != owner:
            continue
        if labels_of(service).get(inferenceservices.KSERVE_VISIBILITY) != "exposed":
            deleted += [ref] if stored else []
        elif (backend := _find_backend(service, snapshot)) and (stored or domain):
            written.append(_point_to(stored or _build_route(service, domain), backend))
    return replace(simulation, snapshot=snapshot.overlay(written, without=deleted))


def _list_routes(snapshot: Snapshot) -> list[Raw]:
    """Return the Routes that a service of the same name controls."""
    return [
        route
        for route in snapshot.list(OPENSHIFT_ROUTE)
        if controller_ref(route) == Ref(*inferenceservices.KIND, *ref_of(route)[2:])
    ]


def _find_router_domain(snapshot: Snapshot) -> str:
    """Return the domain under which the router chooses hosts, or "" if no Route shows it."""
    hosts = (get_text(route, "spec", "host") for route in _list_routes(snapshot))
    return next(hosts, "").partition(".")[2]


def _find_backend(service: Raw, snapshot: Snapshot) -> Raw | None:
    """Return the Service of a Standard-mode transformer, or else that of the predictor."""
    ref = ref_of(service)
    component = "transformer" if get_mapping(service, "spec").get("transformer") else "predictor"
    backend = snapshot.get(Ref(*SERVICE, ref.namespace, f"{ref.name}-{component}"))
    return backend if backend and controller_ref(backend) == ref else None


def _build_route(service: Raw, domain: str) -> Raw:
    ref = ref_of(service)
    owner = {"apiVersion": service["apiVersion"], "kind": ref.kind, "name": ref.name}
    reference = {**owner, "uid": service["metadata"].get("uid", ""), "controller": True}
    termination = "reencrypt" if inferenceservices.is_openshift_auth_requested(service) else "edge"
    return {
        "apiVersion": "route.openshift.io/v1",
        "kind": "Route",
        "metadata": {"name": ref.name, "namespace": ref.namespace, "ownerReferences": [reference]},
        "spec": {
            "host": f"{ref.name}-{ref.namespace}.{domain}",
            "tls": {"termination": termination, "insecureEdgeTerminationPolicy": "Redirect"},
        },
    }


def _point_to(route: Raw, backend: Raw) -> Raw:
    name = ref_of(backend).name
    if get_text(route, "spec", "to", "name") == name:
        return route
    spec = {key: value for key, value in route["spec"].items() if key != "port"}
    return {**route, "spec": {**spec, "to": {"kind": "Service", "name": name, "weight": 100}}}
