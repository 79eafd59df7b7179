"""The ExternalName Service that resolves NAME.NAMESPACE.svc to the cluster-local gateway."""

from collections.abc import Iterable
from typing import Any

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text, omit_keys
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX, CLUSTER_IP_SUFFIX
from ingressctl.api.refs import Owner, Raw, Ref, annotations_of, is_alias, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import (
    AUTHORIZATION_POLICY,
    NAMESPACE,
    NETWORK_POLICY,
    PEER_AUTHENTICATION,
    REQUEST_AUTHENTICATION,
    SERVICE,
)
from ingressctl.core.model import Route
from ingressctl.core.snapshot import Kind

PROBE_RESULT = "ingressctl.dev/probe-result"
"""The annotation of a service's alias whose probe has failed, or has yet to pass."""
TESTED_GATEWAY = "ingressctl.dev/tested-gateway"
"""Names the gateway that an alias has left after it passed there, and that still has its route."""
MOVED_AT = "ingressctl.dev/moved-at"
"""Has the time of an alias's last move, until its known callers' connections have followed."""
RECORDS = (PROBE_RESULT, TESTED_GATEWAY, MOVED_AT)
RELEASED = "ingressctl.dev/released"
"""Set by an uninstall, so that the controller takes an alias off its gateway before it ends."""

POLICY_KINDS = (
    NAMESPACE,
    NETWORK_POLICY,
    AUTHORIZATION_POLICY,
    PEER_AUTHENTICATION,
    REQUEST_AUTHENTICATION,
)
"""They show which callers are in a mesh, and which policies a service's alias would bypass."""


def build(route: Route) -> dict[str, Any]:
    """Build the Service for a route that has an alias."""
    records = {key: text for key, text in route.annotations if key in RECORDS}
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {
            "name": route.ref.name,
            "namespace": route.ref.namespace,
            "ownerReferences": [route.owner.reference()],
            **({"annotations": records} if records else {}),
        },
        "spec": {"type": "ExternalName", "externalName": route.alias, "sessionAffinity": "None"},
    }


def omit_records(obj: Raw) -> Raw:
    """Return a route object without the annotations that only the alias's Service gets.

    Otherwise each of them would rewrite the route, and restart every wait for the gateway.
    """
    if is_alias(obj) or annotations_of(obj).keys().isdisjoint(RECORDS):
        return obj
    annotations = omit_keys(annotations_of(obj), *RECORDS)
    metadata = omit_keys(obj["metadata"], "annotations")
    return {
        **obj,
        "metadata": {**metadata, **({"annotations": annotations} if annotations else {})},
    }


def is_own(obj: Raw, owner: Owner) -> bool:
    """Return whether an object is a service's, even if a restore has dropped its owner."""
    if obj["metadata"].get("ownerReferences"):
        return owner.controls(obj)
    return managed_fields.has_manager(obj, managed_fields.get_manager_name(owner.ref.kind))


def is_dedicated(route: Route) -> bool:
    """Return whether a route exists only for its alias, unlike a Knative-mode service's own."""
    return bool(route.alias) and route.ref.name != route.owner.ref.name


def is_direct(alias: Ref, target: Ref) -> bool:
    """Return whether the target of a service's alias is one of its versions, and no gateway."""
    suffixes = ("-predictor", CLUSTER_IP_SUFFIX)
    return target.namespace == alias.namespace and target.name.endswith(suffixes)


def list_routing(objects: Iterable[Raw]) -> list[Raw]:
    """Return the objects whose writes a gateway must load, unlike an alias that leads to it."""
    return [obj for obj in objects if not _leads_to_gateway(obj)]


def _leads_to_gateway(obj: Raw) -> bool:
    ref = ref_of(obj)
    if not (ref.name.endswith(ALIAS_SUFFIX) and is_alias(obj)):
        return False
    target = service_hosts.resolve(get_text(obj, "spec", "externalName"), ref.namespace)
    return target is None or not is_direct(ref, target)


def list_written_kinds(declared: tuple[Kind, ...]) -> tuple[Kind, ...]:
    """Return the kinds that a provider writes, given those it declares.

    A provider that declares none delivers its routes over xDS but still writes alias Services.
    """
    return declared or (SERVICE,)
