"""Passes that enforce invariants on routes before a provider translates them.

Each pass takes one owner's routes and returns them, possibly modified, with findings. Only
`ownership` reads the snapshot.
"""

from __future__ import annotations

from collections.abc import Callable

from ingressctl.core.model import Route
from ingressctl.core.outcome import Finding
from ingressctl.core.passes import ownership, visibility, weights
from ingressctl.core.world import Reads

Routes = tuple[Route, ...]
Pass = Callable[[Routes, Reads], tuple[Routes, tuple[Finding, ...]]]

ORDER: tuple[Pass, ...] = (ownership.apply, visibility.apply, weights.apply)


def apply(routes: Routes, reads: Reads) -> tuple[Routes, tuple[Finding, ...]]:
    """Run all passes in order and return the resulting routes and findings."""
    found: tuple[Finding, ...] = ()
    for run_pass in ORDER:
        routes, more = run_pass(routes, reads)
        found += more
    return routes, found


__all__ = ["ORDER", "apply", "ownership"]
