"""Find what is not meant to be public among the objects that a graph reaches."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

from ingressctl.api import limits
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import configmaps, inferenceservices, route_labels
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, ref_of
from ingressctl.core import backends
from ingressctl.core.access import controller_annotations, policy
from ingressctl.core.backends import Identity
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.status import private_tags
from ingressctl.extensions.graph_privacy import record
from ingressctl.extensions.graph_privacy.record import Target

PRIVATE, PROTECTED = "private", "protected"


class Restriction(NamedTuple):
    """An object that anonymous callers must not reach, or `part` of it."""

    target: Ref
    cause: str
    part: str = ""

    @property
    def key(self) -> str:
        """The text that identifies the restriction in a graph's status."""
        target = self.target
        return f"{self.cause} {target.kind} {target.namespace}/{target.name} {self.part}".rstrip()

    def describe(self) -> str:
        """Return the object and the cause, for a message."""
        subject = f"{self.part} of {self.target}" if self.part else str(self.target)
        return f"{subject}, which is {self.cause}"


def find_by_call(graph: Raw, reader: Reader) -> dict[Target, list[Restriction]]:
    """Return the graph's calls that reach something restricted, directly or through graphs."""
    found = {call: _follow(call, ref_of(graph), reader) for call in _list_calls(graph, reader)}
    return {call: restrictions for call, restrictions in found.items() if restrictions}


def _list_calls(graph: Raw, reader: Reader) -> list[Target]:
    """Routers keep calling a step that has left the spec, until they are replaced."""
    current = () if limits.find_violation(graph) else record.list_targets(graph)
    stored = record.read(graph) if reader.snapshot.is_live else None
    return list(dict.fromkeys((*current, *(stored.calls if stored else ()))))


def _follow(first: Target, origin: Ref, reader: Reader) -> list[Restriction]:
    found: list[Restriction] = []
    pending, entered = [first], {origin}
    for call in pending:
        for callee in backends.iter_identities(call.ref, reader):
            ref, obj = callee.owner, reader.get(callee.owner) or {}
            own = [] if ref == origin else list(_iter_restrictions(obj, callee, call, reader))
            found += own
            # The owner of an exposed graph has made public whatever that graph reaches.
            is_end = own or cluster_local.is_marked_exposed(obj)
            if ref.group_kind == INFERENCE_GRAPH and ref not in entered and not is_end:
                entered.add(ref)
                pending += _list_calls(obj, reader)
    return list(dict.fromkeys(found))


def _iter_restrictions(
    obj: Raw, callee: Identity, call: Target, reader: Reader
) -> Iterator[Restriction]:
    ref = callee.owner
    if ref.group_kind == KNATIVE_SERVICE and _is_generated(obj):
        return  # its owner is a callee too, and has the current settings
    if _is_protected(obj):
        yield Restriction(ref, PROTECTED)
    if _is_private(obj, reader):
        yield Restriction(ref, PRIVATE)
        return
    if ref.group_kind == INFERENCE_SERVICE:
        component = callee.component or _select_component(obj, call)
        if _is_component_private(obj, component, reader):
            yield Restriction(ref, PRIVATE, f"the {component}")
    if callee.service and _is_private_tag(obj, callee.service, reader):
        yield Restriction(ref, PRIVATE, f"the host {callee.service}")


def _is_generated(obj: Raw) -> bool:
    owner = controller_ref(obj)
    return owner is not None and owner.group_kind in route_labels.BY_KIND


def _is_protected(obj: Raw) -> bool:
    """Whatever enforces these annotations at the object's own hosts, the router bypasses it."""
    if policy.requires_credentials(obj) or inferenceservices.is_openshift_auth_requested(obj):
        return True
    return bool(controller_annotations.list_protective(get_mapping(obj, "metadata", "annotations")))


def _is_private(obj: Raw, reader: Reader) -> bool:
    if cluster_local.is_marked_private(obj) or has_local_domain(obj, reader):
        return True
    if kind_of(obj) == KNATIVE_SERVICE:
        return privacy_signs.has_knative_sign(obj, reader)
    return privacy_signs.find_mistaken_label(obj, reader) is not None


def has_local_domain(obj: Raw, reader: Reader) -> bool:
    """Return whether config-domain, or in Standard mode `ingressDomain`, gives no public host."""
    with suppress(ConfigError):
        if privacy_signs.is_in_knative_mode(obj, reader) or kind_of(obj) == KNATIVE_SERVICE:
            return knative_hosts.is_local(get_mapping(obj, "metadata", "labels"), reader=reader)
        text = reader.config(reader.settings.config_namespace, configmaps.NAME, "ingress")
        domain = configmaps.parse_ingress(text, gateway_optional=True).ingressDomain
        return domain in ("svc.cluster.local", f"svc.{reader.settings.cluster_domain}")
    return False


def _select_component(obj: Raw, call: Target) -> str:
    spec = get_mapping(obj, "spec")
    if call.is_explanation and spec.get("explainer"):
        return "explainer"
    return "transformer" if spec.get("transformer") else "predictor"


def _is_component_private(obj: Raw, component: str, reader: Reader) -> bool:
    if privacy_signs.is_in_knative_mode(obj, reader):
        return cluster_local.has_private_component(obj, component, reader)
    return component == "explainer" and privacy_signs.has_private_explainer(obj, reader)


def _is_private_tag(obj: Raw, name: str, reader: Reader) -> bool:
    placeholder = reader.get_manifest(Ref(*SERVICE, ref_of(obj).namespace, name))
    if private_tags.is_private_placeholder(placeholder or {}):
        return True
    is_recorded = name in private_tags.read(obj)
    return is_recorded and private_tags.is_private(obj, name, reader)
