"""Find the units from which deployment starts, and everything that they reach.

A root is applied by a person or a bootstrap tool. Unless the user declares the roots, they are
Flux's bootstrap and the Kustomizations and Applications that nothing else deploys.
"""

from __future__ import annotations

import os.path
from collections.abc import Collection, Iterator, Sequence

from ingressctl.api.records import Record
from ingressctl.cli.inputs.loaded_manifests import UnitIndex
from ingressctl.cli.inputs.repository.deployments import Deployments
from ingressctl.core.kinds import FLUX_KUSTOMIZATION
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.repository.layout import Unit

_FIXTURE_DIRECTORIES = frozenset(("fixtures", "testdata", "tests"))
"""Files in these are read only if a root reaches them. `test` is often an environment."""
SAMPLE_DIRECTORIES = _FIXTURE_DIRECTORIES.union(
    ("doc", "docs", "example", "examples", "sample", "samples")
)
"""A unit in these directories is never a root, and may be broken."""


class Selection(Record):
    """The units to read, each with the unit of the input folders that it stems from."""

    units: dict[Unit, Unit]
    deployed: frozenset[Unit]
    """The units that the roots reach. It is empty if the repository has no roots."""
    is_complete: bool
    """Whether all that is deployed is known, so that no other unit is read."""


def select(
    deployments: Deployments, declared: Sequence[str], baseline: UnitIndex | None
) -> Selection:
    """Return what the `declared` roots reach, or else what the inferred ones do."""
    tops = deployments.tops
    abandoned: set[Unit] = set()
    if declared:
        reached = _reach({top for path in declared for top in _match(path, tops)}, deployments)
        is_complete = True
    else:
        # Infer the roots from the units that contain deployers.
        candidates = [top for top in tops if SAMPLE_DIRECTORIES.isdisjoint(top.location)]
        deployments.build_all(filter(deployments.has_deployers, candidates))
        entries = [top for top in candidates if _is_entry(top, deployments)]
        abandoned = {top for top in entries if _is_abandoned(top, deployments, baseline)}
        roots = set(_iter_roots(entries, deployments)) - abandoned
        reached = _reach(roots, deployments)
        if leftovers := _list_leftovers(roots, reached, deployments):
            reached = _reach(roots - leftovers, deployments)
        is_complete = _is_complete(reached, deployments)
        # Both versions are read by one rule, or else adding a deployer would look like a deletion.
        if baseline is not None and baseline.is_complete is not None:
            is_complete = baseline.is_complete and (bool(entries) or not baseline.is_directory)
    if is_complete:
        return Selection(reached, frozenset(reached), True)
    # Not everything that is deployed is known, so also read the units that no root reaches.
    others = {top for top in tops if _FIXTURE_DIRECTORIES.isdisjoint(top.location)} - abandoned
    units = deployments.resolve([top for top in tops if top in reached or top in others])
    has_roots = any(deployments.deploys_paths(unit) for unit in reached)
    return Selection(units, frozenset(reached if has_roots else ()), False)


def _match(path: str, tops: Sequence[Unit]) -> list[Unit]:
    """Return the file, kustomization or chart at a path, or else the units below it."""
    exact = [
        top
        for top in tops
        if top.path == path or (top.build.directory == path and not top.is_single_file)
    ]
    return exact or [top for top in tops if folder_filter.is_below(top.path, {path})]


def _is_entry(top: Unit, deployments: Deployments) -> bool:
    """Return whether a unit has Kustomizations or Applications, or may have but is unreadable."""
    return bool(deployments.list_deployers(top)) or deployments.may_hide_deployers(top)


def _is_abandoned(top: Unit, deployments: Deployments, baseline: UnitIndex | None) -> bool:
    """Return whether a unit's deployers were created by another deployer in the baseline.

    Nothing deploys the unit any more, so that deployer will prune them. The unit is no new root.
    """
    if baseline is None or top.key in baseline.roots or deployments.list_own_paths(top):
        return False
    names = deployments.list_deployers(top)
    return bool(names) and names <= baseline.managed_deployers


def _iter_roots(entries: Sequence[Unit], deployments: Deployments) -> Iterator[Unit]:
    """Yield the entries. If Flux is bootstrapped, its other Kustomizations must be reached."""
    bootstraps = {
        top: directory
        for top in entries
        for name, directory in deployments.list_own_paths(top)
        if name == "flux-system"
    }
    directories = set(bootstraps.values())
    # A cluster beside a bootstrapped one may be set up by other means, such as Terraform.
    parents = {path for path in map(os.path.dirname, directories) if path.endswith("/clusters")}
    for top in entries:
        kinds = {ref.group_kind for ref in deployments.list_deployers(top)}
        is_in_bootstrap = folder_filter.is_below(top.path, directories)
        is_other_cluster = folder_filter.is_below(top.path, parents) and not is_in_bootstrap
        needs_bootstrap = bool(bootstraps) and kinds <= {FLUX_KUSTOMIZATION}
        if top in bootstraps or is_other_cluster or not needs_bootstrap:
            yield top


def _list_leftovers(
    roots: set[Unit], reached: Collection[Unit], deployments: Deployments
) -> set[Unit]:
    """Return the broken roots inside a deployed directory, whose kustomization omits them."""
    directories = {unit.build.directory for unit in reached if unit.deployer}
    broken = (top for top in roots if deployments.render(top).problems)
    return {top for top in broken if folder_filter.is_below(top.build.directory, directories)}


def _reach(roots: set[Unit], deployments: Deployments) -> dict[Unit, Unit]:
    """Follow the deployers. One that deploys its own directory makes roots of the units in it."""
    while True:
        units = deployments.resolve([top for top in deployments.tops if top in roots])
        managed = {top for unit in units for top in deployments.managed.get(unit, ())}
        if managed <= roots:
            return units
        roots = roots | managed


def _is_complete(reached: Collection[Unit], deployments: Deployments) -> bool:
    """Return whether the reached units deploy paths, and all of those are known."""
    if not any(map(deployments.deploys_paths, reached)):
        return False
    return not any(map(deployments.may_hide_deployers, reached))
