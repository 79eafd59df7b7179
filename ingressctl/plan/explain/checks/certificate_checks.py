"""Report why an HTTPS request would fail its handshake before it reaches the traced route."""

from collections.abc import Iterator, Mapping
from datetime import datetime

from ingressctl.api.refs import Ref, ref_of
from ingressctl.core import finding_facts
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Hop
from ingressctl.plan.checks import runner
from ingressctl.plan.checks.infrastructure import certificates
from ingressctl.plan.describe import owner_chain
from ingressctl.plan.explain.model import Explanation
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import pipeline


def check(
    explanation: Explanation,
    snapshot: Snapshot,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
) -> Iterator[Finding]:
    """Run the certificate check for the owners of the matched rules, and for this host only."""
    if explanation.request.scheme != "https" or explanation.private:
        return
    if not (owners := frozenset(_iter_owners(explanation, snapshot))):
        return
    simulation = engine.run(snapshot, settings, now=now, providers=providers, only=owners)
    context = runner.build_context(simulation, base=snapshot, settings=settings)
    host = explanation.request.bare_host
    for finding in certificates.check(context):
        uncovered = finding_facts.UNCOVERED_HOSTS.read(finding)
        if uncovered is None:
            yield finding
        elif host in uncovered:
            yield finding.with_args(hosts=host, uncovered=(host,))


def _iter_owners(explanation: Explanation, snapshot: Snapshot) -> Iterator[Ref]:
    for attempt in explanation.attempts:
        if isinstance(attempt.answer, Hop) and (obj := snapshot.get(attempt.answer.rule.source)):
            owner = ref_of(owner_chain.find_root(obj, snapshot))
            if owner.group_kind in pipeline.SOURCES:
                yield owner
