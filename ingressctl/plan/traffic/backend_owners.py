"""Find the service or graph whose pods a backend leads to."""

from collections.abc import Iterator, Mapping

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.knative import keys
from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import Raw, Ref, controller_of, is_alias, ref_of
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE, SERVICE
from ingressctl.core.model import Target
from ingressctl.core.snapshot import Reader
from ingressctl.plan.checks import knative_services
from ingressctl.plan.describe import owner_chain
from ingressctl.plan.explain import pool_members
from ingressctl.plan.routing import gateway_topology, pod_templates

MAX_ALIASES = 8
"""The limit for ExternalName Services that name each other, and so can form a cycle."""

_NAME_LABELS = {**route_labels.BY_KIND, KNATIVE_SERVICE: keys.SERVICE}
"""The pod label with the name of each kind of owner."""


def list_workloads(target: Target, reader: Reader) -> list[Raw]:
    """Return the nearest objects that stand for a backend's pods. Their root is the service."""
    if pool := pool_members.find(target, reader):
        return list(filter(None, [reader.get(pool.ref)]))
    ref = _resolve_aliases(target, reader)
    if ref is None:
        return []
    if revision_owner := find_revision_owner(ref, reader):
        return [revision_owner]
    service = reader.get(ref)
    if service is None:
        return []
    if controller_of(service):
        return [service]
    return list(_iter_selected(pod_templates.get_selector(service), ref.namespace, reader))


def find_root(ref: Ref, reader: Reader) -> Ref:
    """Return the object that a user wrote, and from which `ref` is generated."""
    obj = reader.get(ref)
    if obj is None:
        return ref
    # The snapshot often lacks the Route or Configuration below a Knative Service of the same name.
    top = (ref, *owner_chain.list_owners(obj, reader.snapshot))[-1]
    if top.group == KNATIVE_SERVICE[0] and not reader.exists(top):
        service = reader.get(Ref(*KNATIVE_SERVICE, top.namespace, top.name))
        return ref_of(owner_chain.find_root(service, reader.snapshot)) if service else top
    return ref_of(owner_chain.find_root(obj, reader.snapshot))


def _resolve_aliases(target: Target, reader: Reader) -> Ref | None:
    """Return the Service at which a target's DNS name ends, or None if that is not a Service."""
    host = gateway_topology.get_dns_name(target, reader)
    for _ in range(MAX_ALIASES):
        ref = service_hosts.parse_local(host, reader.settings.cluster_domain)
        service = reader.get(ref) if ref else None
        if service is None or not is_alias(service):
            return ref
        host = get_text(service, "spec", "externalName")
    return None


def find_revision_owner(ref: Ref, reader: Reader) -> Raw | None:
    """Return the Knative Service of a revision, whose name may be generated or chosen."""
    revision = reader.get(Ref(*KNATIVE_REVISION, ref.namespace, ref.name))
    if name := get_text(revision, "metadata", "labels", keys.SERVICE):
        return reader.get(Ref(*KNATIVE_SERVICE, ref.namespace, name))
    return knative_services.find_revision_owner(ref, reader.snapshot)


def _iter_selected(selector: Mapping[str, str], namespace: str, reader: Reader) -> Iterator[Raw]:
    """Yield the workloads and owners that a user's own Service selects.

    Files have no Deployments, so the labels in the selector identify owners too.
    """
    if not selector:
        return
    refs = [template.ref for template in pod_templates.find(selector, reader, namespace)]
    for kind, label in _NAME_LABELS.items():
        if label in selector:
            refs.append(Ref(*kind, namespace, selector[label]))
    yield from filter(None, map(reader.get, refs))
    for service in reader.list(SERVICE, namespace):
        if controller_of(service) and pod_templates.get_selector(service) == selector:
            yield service
