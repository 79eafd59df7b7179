"""Report the policies, timeouts and retries that affect a traced request."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.refs import Ref
from ingressctl.core.model import External, Service
from ingressctl.core.outcome import Finding
from ingressctl.core.table import Hop, NoRoute, Table
from ingressctl.core.world import Reads
from ingressctl.plan.explain import authorization, hop_timeouts
from ingressctl.plan.explain.model import Attempt, iter_leaves, walk
from ingressctl.plan.routing.gateway_topology import GatewayTopology


def check_match(table: Table, entry: str, result: Hop | NoRoute) -> Iterator[Finding]:
    """Yield the table's findings about this gateway and the routes that were evaluated."""
    evaluated = {loss.source for loss in result.losers}
    evaluated |= {result.rule.source} if isinstance(result, Hop) else set()
    for finding in table.findings:
        subject = finding.refs[0]
        if subject in evaluated or f"{subject.namespace}/{subject.name}" == entry:
            yield finding
    for loss in result.losers:
        if loss.broken:
            yield Finding.of("IC3305", loss.source, path=loss.rule, text=loss.reason)
    if isinstance(result, Hop) and result.rule.note:
        yield Finding.of("IC3304", result.rule.source, what=result.rule.note)


def check_path(attempt: Attempt, topology: GatewayTopology) -> Iterator[Finding]:
    """Check policies, timeouts and retries from the first gateway to the backends."""
    for hop in walk(attempt):
        yield from _check_hop(hop, topology)
    for leaf in iter_leaves(attempt):
        yield from hop_timeouts.check_order(leaf)
    knative = any(hop.entry in topology.private for hop in walk(attempt)) or any(
        topology.find_gateway(branch.split.target) for branch in attempt.branches
    )
    for namespace in sorted(_list_backend_namespaces(attempt, topology.reads)):
        yield from authorization.check_backend(
            namespace, attempt.request, knative=knative, reads=topology.reads
        )


def _check_hop(hop: Attempt, topology: GatewayTopology) -> Iterator[Finding]:
    if hop.entry not in topology.private or _is_known(hop.entry, topology.reads):
        yield from authorization.check_gateway(hop.entry, hop.request, reads=topology.reads)
    if isinstance(hop.answer, Hop) and hop.answer.rule.retries and hop.branches:
        rule = hop.answer.rule
        yield Finding.of(
            "IC3311",
            rule.source,
            entry=hop.entry,
            method=hop.request.method,
            attempts=rule.retries,
            rule=rule.name,
        )


def _is_known(entry: str, reads: Reads) -> bool:
    """Return whether the Gateway exists, so that its pod labels need not be guessed."""
    namespace, _, name = entry.partition("/")
    return reads.get(Ref("networking.istio.io", "Gateway", namespace, name)) is not None


def _list_backend_namespaces(attempt: Attempt, reads: Reads) -> set[str]:
    """Return the namespaces of the backends, preferring the one in an in-cluster Host."""
    suffix = f".svc.{reads.settings.cluster_domain}"
    found: set[str] = set()
    for leaf in iter_leaves(attempt):
        if leaf.branch is None:
            continue
        target, host = leaf.branch.split.target, leaf.branch.host
        if host.endswith(suffix):
            found.add(host.removesuffix(suffix).rpartition(".")[2])
        elif isinstance(target, Service):
            found.add(target.namespace)
        elif isinstance(target, External):
            found.add(target.host.removesuffix(suffix).rpartition(".")[2])
    return found
