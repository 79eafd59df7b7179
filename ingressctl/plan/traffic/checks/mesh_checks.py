"""Check that an Istio mesh lets requests reach the models, and the API server the webhooks."""

from collections.abc import Iterator

from ingressctl.api.knative import names
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.extensions.second_hop import hop_usage
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks import authorization, mesh_path
from ingressctl.plan.installation import controllers
from ingressctl.providers.istio import gateways, mesh


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the mesh settings that fail every request."""
    if mesh_path.has_policies(context.reader):
        yield from _check_backends(context)
        yield from _check_revisions(context)
        yield from _check_webhooks(context)


def _check_backends(context: CheckContext) -> Iterator[Finding]:
    reader = context.reader
    hops = dict.fromkeys(
        (entry, split)
        for host in route_tables.load("istio", context).hosts
        for entry in host.entries
        if entry != gateways.MESH
        for rule in host.rules
        for split in rule.splits
    )
    entries = {entry for entry, _ in hops}
    callers = {entry: mesh_path.find_istio_caller(entry, reader) for entry in entries}
    proxies = {entry: authorization.find_gateway_pods(entry, reader) for entry in entries}
    for entry, split in hops:
        if isinstance(split.target, Service):
            yield from mesh_path.check_istio_hop(
                split.target.ref, split, callers[entry], proxies[entry], reader
            )


def _check_revisions(context: CheckContext) -> Iterator[Finding]:
    reader = context.reader
    hosts = route_tables.load("istio", context).hosts
    entries = {entry for host in hosts for entry in host.entries} - {gateways.MESH}
    callers = {mesh_path.find_istio_caller(entry, reader) for entry in entries} or {""}
    for ref, obj in context.list_objects(KNATIVE_SERVICE):
        latest = (obj.get("status") or {}).get("latestCreatedRevisionName")
        revision = Ref(*SERVICE, ref.namespace, latest or names.build_revision_name(ref.name))
        for caller in sorted(callers | _list_hop_callers(ref, context)):
            yield from mesh_path.check_activator_hops(revision, caller, reader)


def _list_hop_callers(service: Ref, context: CheckContext) -> set[str]:
    """Return the second hop's namespace, if a Knative Service or its owner takes the hop."""
    reader = context.reader
    holders = filter(None, map(reader.get, (service, context.get_owner(service))))
    is_forwarded = any(hop_usage.select_declared(holder, "istio", reader) for holder in holders)
    return {mesh_path.find_envoy_caller(reader)} - {""} if is_forwarded else set()


def _check_webhooks(context: CheckContext) -> Iterator[Finding]:
    labels = controllers.build_labels("controller")
    for deployment in context.snapshot.list(DEPLOYMENT, None, labels):
        port, pods = _find_webhook_port(deployment), mesh.Pods.of(deployment)
        if port and (policy := mesh.find_strict_policy(pods, context.reader, port)):
            refs = (ref_of(deployment), policy)
            yield Finding.of(codes.WEBHOOK_IN_STRICT_MESH, *refs, policy=str(policy), port=port)


def _find_webhook_port(deployment: Raw) -> int:
    pod = get_spec(get_spec(deployment).get("template") or {})
    ports = (port for item in pod.get("containers") or () for port in item.get("ports") or ())
    return next(
        (port.get("containerPort") or 0 for port in ports if port.get("name") == "webhook"), 0
    )
