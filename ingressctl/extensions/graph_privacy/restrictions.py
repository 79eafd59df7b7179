"""Find what is not meant to be public among the objects that a graph reaches."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import partial
from typing import NamedTuple

from ingressctl.api import limits
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices, route_labels
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, ref_of
from ingressctl.core.access import controller_annotations, policy
from ingressctl.core.calls import backends
from ingressctl.core.calls.backends import Identity
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.missing_objects import gaps
from ingressctl.core.provider_support import installed
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local, gateway_choice, privacy_signs
from ingressctl.core.status import private_tags
from ingressctl.extensions.graph_privacy import record
from ingressctl.extensions.graph_privacy.record import Target

PRIVATE, PROTECTED = "private", "protected"
UNKNOWN, INTERNAL = "unknown to the controller", "meant for a private network"
_ANY_GATEWAY = ("*",)
_PUBLIC_SUFFIXES = ("com", "org", "net", "io", "co")
"""A host such as ``example.com`` has the form of a Service and its namespace."""


class Restriction(NamedTuple):
    """An object that anonymous callers must not reach, or `part` of it."""

    target: Ref
    cause: str
    part: str = ""
    keeps_host: bool = False
    """Whether a served host may stay, because the call is not new and may be harmless."""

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
    gateways = _list_gateways(graph, reader)
    found = {call: _follow(call, graph, gateways, reader) for call in _list_calls(graph, reader)}
    return {call: restrictions for call, restrictions in found.items() if restrictions}


def has_new_restricted_call(graph: Raw, reader: Reader) -> bool:
    """Return whether an edit has added a call that any public gateway must not lead to."""
    stored = record.read(graph)
    if stored is None or stored.digest in ("", record.compute_digest(graph)):
        return False
    calls = (call for call in _list_calls(graph, reader) if call not in stored.calls)
    return any(_follow(call, graph, _ANY_GATEWAY, reader) for call in calls)


def _list_calls(graph: Raw, reader: Reader) -> list[Target]:
    """Return the targets that a graph calls now, or that its running routers still call.

    Routers keep calling a step that has left the spec, until they are replaced.
    """
    current = () if limits.find_violation(graph) else record.list_targets(graph)
    stored = record.read(graph) if reader.snapshot.is_live else None
    return list(dict.fromkeys((*current, *(stored.calls if stored else ()))))


def _follow(
    first: Target, origin: Raw, gateways: Sequence[str], reader: Reader
) -> list[Restriction]:
    found: list[Restriction] = []
    pending, entered = [(origin, first)], {ref_of(origin)}
    for caller, call in pending:
        callees, inner = reader.traced(partial(_identify, call))
        if doubt := _find_doubt(call, callees, inner):
            keeps_host = doubt.cause == UNKNOWN and _was_served(caller, call)
            found.append(doubt._replace(keeps_host=keeps_host))
        for callee in callees:
            ref, obj = callee.owner, reader.get(callee.owner) or {}
            if ref == ref_of(origin):
                continue
            own = [*_iter_restrictions(obj, callee, call, reader)]
            own += _iter_omitted_gateways(obj, gateways, reader)
            found += own
            if _is_internal(obj) and not _is_internal(origin):
                found.append(Restriction(ref, INTERNAL, keeps_host=_was_served(caller, call)))
            # The owner of an exposed graph has made public whatever that graph reaches.
            is_end = own or cluster_local.is_marked_exposed(obj)
            if ref.group_kind == INFERENCE_GRAPH and ref not in entered and not is_end:
                entered.add(ref)
                pending += ((obj, following) for following in _list_calls(obj, reader))
    return list(dict.fromkeys(found))


def _identify(call: Target, reader: Reader) -> list[Identity]:
    return list(backends.iter_identities(call.ref, reader))


def _find_doubt(call: Target, callees: list[Identity], reader: Reader) -> Restriction | None:
    """Return a restriction if `callees` may be incomplete. `reader` has only looked for them."""
    refs = [item.ref for item in reader.lookups if item.what == "manifest"]
    services = [ref for ref in refs if ref.group_kind == SERVICE]
    stored = [] if callees else list(filter(None, map(reader.get_manifest, services)))
    if labeled := next(filter(cluster_local.is_marked_private, stored), None):
        return Restriction(ref_of(labeled), "labeled cluster-local")
    # The owner may be orphaned, not restored yet, malformed or outside the controller's selector.
    is_orphan = reader.snapshot.is_live and any(map(route_labels.find_owner, stored))
    namespaces = {ref.namespace for ref in refs}.difference(_PUBLIC_SUFFIXES)
    is_unwatched = any(gaps.is_unwatched(namespace, reader) for namespace in namespaces)
    if is_orphan or is_unwatched or gaps.find(reader, call.namespace):
        return Restriction(call.ref, UNKNOWN)
    return None


def _was_served(caller: Raw, call: Target) -> bool:
    """Return whether a graph could be public with this call when it was last reconciled."""
    stored = record.read(caller)
    if stored is None or not stored.digest:
        return True
    is_known = call in stored.calls or stored.digest == record.compute_digest(caller)
    return is_known and not stored.is_restricted


def _list_gateways(graph: Raw, reader: Reader) -> Sequence[str]:
    """Return the public gateways that would serve the graph."""
    with suppress(ConfigError):  # no route is written then
        ingress = configmaps.parse_ingress(reader.kserve_config("ingress"), gateway_optional=True)
        mode = privacy_signs.get_mode(graph, reader)
        provider = installed.select_provider(mode, ingress, reader)
        default = gateway_choice.list_default(provider, mode, ingress, reader)
        # Only a graph's own routes follow its choice, and Knative's hosts may be left to Knative.
        is_chosen = mode == "Standard" or "workloads" in reader.settings.write
        return (is_chosen and gateway_choice.list_selected(graph, default, reader)) or default
    return ()


def _iter_omitted_gateways(
    obj: Raw, gateways: Sequence[str], reader: Reader
) -> Iterator[Restriction]:
    """Yield a restriction for each of the gateways that a callee's own choice leaves out."""
    if kind_of(obj) == KNATIVE_SERVICE or not reader.settings.controller.routes.reads_extensions:
        return
    with suppress(ConfigError):
        if selected := gateway_choice.list_selected(obj, (), reader):
            for name in (name for name in gateways if name not in selected):
                yield Restriction(ref_of(obj), f"not served at the gateway {name}")


def _is_internal(obj: Raw) -> bool:
    annotations = get_mapping(obj, "metadata", "annotations")
    is_requested = bool(controller_annotations.list_internal(annotations))
    return is_requested and not (privacy_signs.is_waived(obj) or _is_generated(obj))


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
    """Return whether an object's annotations ask for authentication or restrict access.

    Whatever enforces them at the object's own hosts, a graph's router bypasses it.
    """
    if policy.requires_credentials(obj) or inferenceservices.is_openshift_auth_requested(obj):
        return True
    return bool(controller_annotations.list_protective(get_mapping(obj, "metadata", "annotations")))


def _is_private(obj: Raw, reader: Reader) -> bool:
    if cluster_local.is_marked_private(obj) or has_local_domain(obj, reader):
        return True
    if kind_of(obj) == KNATIVE_SERVICE:
        return privacy_signs.has_knative_sign(obj, reader)
    is_kept = ref_of(obj) in reader.settings.kept_private
    return is_kept or privacy_signs.find_mistaken_label(obj, reader) is not None


def has_local_domain(obj: Raw, reader: Reader) -> bool:
    """Return whether config-domain, or in Standard mode `ingressDomain`, gives no public host."""
    with suppress(ConfigError):
        if privacy_signs.is_in_knative_mode(obj, reader) or kind_of(obj) == KNATIVE_SERVICE:
            return knative_hosts.is_local(get_mapping(obj, "metadata", "labels"), reader=reader)
        ingress = configmaps.parse_ingress(reader.kserve_config("ingress"), gateway_optional=True)
        domain = ingress.ingressDomain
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
