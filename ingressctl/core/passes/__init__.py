"""Passes that enforce invariants on routes before a provider translates them.

Each pass takes one owner's routes and returns them, possibly modified, with findings. A source runs
them while it builds, so that its status names only the hosts that remain. The stage `restrict`
checks privacy again, because it also sees the stored routes that a failed or paused build keeps.
"""

from collections.abc import Callable, Iterable

from ingressctl.api.refs import Ref
from ingressctl.core import findings
from ingressctl.core.model import Route
from ingressctl.core.passes import ownership, tenancy, visibility, weights
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader

Routes = tuple[Route, ...]
Pass = Callable[[Routes, Reader], tuple[Routes, tuple[Finding, ...]]]

ORDER: tuple[Pass, ...] = (tenancy.apply, ownership.apply, visibility.apply, weights.apply)

_REMOVAL_REASONS = {
    tenancy.CODE: "HostNotAllowed",
    tenancy.RESERVED: "HostNotAllowed",
    ownership.CODE: "HostInUse",
}


def apply(routes: Routes, reads: Reader) -> tuple[Routes, tuple[Finding, ...]]:
    """Run all passes in order and return the resulting routes and findings."""
    found: tuple[Finding, ...] = ()
    for run_pass in ORDER:
        routes, more = run_pass(routes, reads)
        found += more
    return routes, found


def check_host(host: str, owner: Ref, reads: Reader) -> Finding | None:
    """Return the finding for a public host that the passes would take from `owner`, or None."""
    return tenancy.check_host(host, owner, reads) or ownership.loss(host, owner, reads)


def explain_removed_hosts(found: Iterable[Finding]) -> tuple[str, str] | None:
    """Return the reason and message of a condition if the passes removed hosts, else None."""
    removals = [finding for finding in found if finding.code in _REMOVAL_REASONS]
    if not removals:
        return None
    return _REMOVAL_REASONS[removals[0].code], "; ".join(map(findings.format_message, removals))


__all__ = ["ORDER", "apply", "check_host", "explain_removed_hosts", "ownership", "tenancy"]
