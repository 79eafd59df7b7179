"""Check for models that answer in plain text although their gateway redirects to HTTPS.

A redirect for all hosts of a listener loses to any route that names the host.
"""

from collections.abc import Iterator

from ingressctl.api.annotations import keys
from ingressctl.api.refs import Ref, annotations_of
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE
from ingressctl.core.model import Redirect
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Table, TableRule, VirtualHost, host_matches
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import rule_coverage


def check(table: Table, context: CheckContext) -> Iterator[Finding]:
    """Report each owner of a generated route that takes precedence over a redirect."""
    plain = [host for host in table.hosts if host.scheme == "http"]
    for wildcard in (host for host in plain if host.hosts[0].startswith("*")):
        redirect = _find_redirect(wildcard)
        if redirect is None:
            continue
        owners: dict[Ref, str] = {}
        for host in plain:
            if _is_covered(host, wildcard) and not _find_redirect(host):
                for rule in host.rules:
                    if rule.splits and rule.source in context.owners:
                        owners.setdefault(context.owners[rule.source], host.hosts[0])
        for owner, name in owners.items():
            is_exempt = (
                annotations_of(context.snapshot.get(owner) or {}).get(keys.HTTPS_REDIRECT)
                == "false"
            )
            if not is_exempt:
                yield _report(owner, name, redirect.source, context)


def _is_covered(host: VirtualHost, wildcard: VirtualHost) -> bool:
    is_same_port = (host.entries, host.ports) == (wildcard.entries, wildcard.ports)
    return is_same_port and host_matches(wildcard.hosts[0], host.hosts[0])


def _find_redirect(host: VirtualHost) -> TableRule | None:
    """Return the first rule for all requests to a host, if it redirects them to HTTPS."""
    for rule, match in rule_coverage.list_applicable(host):
        if rule_coverage.is_unconditional(match):
            schemes = (item.scheme for item in rule.filters if isinstance(item, Redirect))
            return rule if "https" in schemes else None
    return None


def _report(owner: Ref, host: str, redirect: Ref, context: CheckContext) -> Finding:
    remedy = "let the HTTP listener admit only the redirect"
    if owner.group_kind in (INFERENCE_SERVICE, INFERENCE_GRAPH):
        remedy = remedies.offer(context.settings.controller, remedies.REDIRECT_TO_HTTPS, remedy)
    return Finding.of(
        codes.HTTPS_REDIRECT_BYPASSED,
        owner,
        redirect,
        host=host,
        redirect=str(redirect),
        remedy=remedy,
    )
