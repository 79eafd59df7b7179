"""Report the backends that a traced request cannot reach: refused, looping or missing ones."""

from collections.abc import Iterator

from ingressctl.api.refs import Ref
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import TableRule
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import missing_services
from ingressctl.plan.explain import dead_ends
from ingressctl.plan.explain.walker import Edge
from ingressctl.plan.simulate import openshift_ai


def check_refusal(edge: Edge, route: Ref) -> Iterator[Finding]:
    """Report a backend for which the gateway responds itself. The table reports missing subsets."""
    if edge.refusal and not edge.split.subset:
        yield missing_services.report_invalid(edge.refusal, route)


def report_loop(edge: Edge, rule: TableRule) -> Finding:
    """Report a rule that sends a request back to a gateway that it has already passed."""
    sent = edge.sent
    return Finding.of(
        codes.ROUTING_LOOP, rule.source, entry=sent.entry, host=sent.host, rule=rule.name
    )


def check_presence(split: WeightedBackend, route: Ref, reader: Reader) -> Iterator[Finding]:
    """Report a final backend whose Service or port is missing."""
    if problem := describe_missing(split, reader):
        target, status = split.target, missing_services.UNAVAILABLE_STATUS
        is_absent = isinstance(target, Service) and not reader.exists(target.ref)
        yield missing_services.report(target, problem, status, route, is_absent=is_absent)


def describe_missing(split: WeightedBackend, reader: Reader) -> str:
    """Return a message if the Service or port is missing from a known namespace."""
    target = split.target
    if not isinstance(target, Service) or split.role in ("revision", "tag"):
        return ""
    if text := missing_services.describe_if_missing(
        target.namespace, target.name, reader.snapshot, port=split.port, settings=reader.settings
    ):
        return text
    ref = target.ref
    if text := dead_ends.describe_absent_component(ref, reader):
        return f"{ref} does not exist, because {text}"
    stored = reader.get(ref) or {}
    ports = (stored.get("spec") or {}).get("ports") or ()
    known = {port.get("port") for port in ports}
    if not known or not split.port or split.port in known or is_headless(stored):
        return ""
    if openshift_ai.is_proxy_port(stored, split.port, reader.snapshot, reader.settings):
        return ""
    return f"port {split.port} of Service {target.namespace}/{target.name} is not in the input"
