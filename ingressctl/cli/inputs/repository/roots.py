"""Find the units from which deployment starts, and everything that they reach.

A unit is a file, kustomization or chart. A "top" is a unit as it is found in the input folders, and
a deployer is an object that deploys other units: a Flux Kustomization or an Argo CD Application.

A root is applied by a person or a bootstrap tool. Unless the user declares the roots, they are
Flux's bootstrap and the Kustomizations and Applications that nothing else deploys.

Flux's bootstrap is a Kustomization `flux-system` that deploys its own folder. The other folders
directly below the same `clusters/` are roots too, and any other Kustomization must be reached from
them. If a change removes a deployer from the one that created it, it counts as pruned, not as a new
root.

If the repository has deployers, nothing below `docs`, `examples` or `samples` is a root. Folders
named `tests`, `testdata` or `fixtures` are read only if a root reaches them.

Sometimes the deployers themselves are unknown, for example because a plugin or a chart without a
release writes them. The files that no known deployer reaches are then read too, but a deployed
definition of the same object wins.
"""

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
    if not declared:
        return _infer_selection(deployments, baseline)
    roots = {top for path in declared for top in _find_units_at(path, deployments.tops)}
    reached = _find_deployed(roots, deployments)
    return Selection(reached, deployed=frozenset(reached), is_complete=True)


def _infer_selection(deployments: Deployments, baseline: UnitIndex | None) -> Selection:
    # Infer the roots from the units that contain deployers.
    tops = deployments.tops
    candidates = [top for top in tops if SAMPLE_DIRECTORIES.isdisjoint(top.location)]
    deployments.build_all(filter(deployments.has_deployers, candidates))
    deploying = [top for top in candidates if _may_have_deployers(top, deployments)]
    abandoned = {top for top in deploying if _is_abandoned(top, deployments, baseline)}
    roots = set(_iter_roots(deploying, deployments)) - abandoned

    # Follow the roots. A broken one that lies in a deployed directory is only a file that the
    # directory's kustomization omits, so drop it and follow the remaining roots again.
    reached = _find_deployed(roots, deployments)
    if leftovers := _list_leftovers(roots, reached, deployments):
        reached = _find_deployed(roots - leftovers, deployments)

    is_complete = _is_complete(reached, deployments)
    if baseline is not None and baseline.is_complete is not None:
        # Both versions are read by one rule, or else adding a deployer would look like a deletion.
        is_complete = baseline.is_complete
        if baseline.is_directory and not deploying:
            is_complete = False  # plain manifests that are compared with a repository
    if is_complete:
        return Selection(reached, deployed=frozenset(reached), is_complete=True)

    # Not everything that is deployed is known, so also read the units that no root reaches.
    others = {top for top in tops if _FIXTURE_DIRECTORIES.isdisjoint(top.location)} - abandoned
    units = deployments.resolve([top for top in tops if top in reached or top in others])
    has_roots = any(deployments.deploys_paths(unit) for unit in reached)
    return Selection(units, deployed=frozenset(reached if has_roots else ()), is_complete=False)


def _find_units_at(path: str, tops: Sequence[Unit]) -> list[Unit]:
    """Return the file, kustomization or chart at a path, or else the units below it."""
    exact = [
        top
        for top in tops
        if top.path == path or (top.build.directory == path and not top.is_single_file)
    ]
    return exact or [top for top in tops if folder_filter.is_below(top.path, {path})]


def _may_have_deployers(top: Unit, deployments: Deployments) -> bool:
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


def _iter_roots(deploying: Sequence[Unit], deployments: Deployments) -> Iterator[Unit]:
    """Yield the units with deployers that are applied from outside the repository.

    If Flux is bootstrapped, its other Kustomizations count only if the bootstrap reaches them.
    """
    bootstraps = {
        top: directory
        for top in deploying
        for name, directory in deployments.list_own_paths(top)
        if name == "flux-system"
    }
    directories = set(bootstraps.values())
    # A cluster beside a bootstrapped one may be set up by other means, such as Terraform.
    parents = {path for path in map(os.path.dirname, directories) if path.endswith("/clusters")}
    for top in deploying:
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


def _find_deployed(roots: set[Unit], deployments: Deployments) -> dict[Unit, Unit]:
    """Return the units that the roots deploy, directly or through other deployers.

    A deployer of its own directory makes roots of the units in it, so repeat until none is added.
    """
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
