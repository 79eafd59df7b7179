"""Divide a cluster among releases that watch different namespaces.

Each release has its own configuration, gateway and activator, so it is simulated on its own.
"""

from collections.abc import Collection, Sequence
from itertools import filterfalse

from ingressctl.api.records import Record
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.installation import InstalledController


class Release(Record):
    """A controller with its own and watched namespaces."""

    controller: InstalledController
    namespaces: frozenset[str]
    excluded: frozenset[str]
    """The namespaces that only other releases use."""
    other_releases: frozenset[str]
    """The namespaces in which the other releases are installed."""

    @property
    def name(self) -> str:
        """The namespace in which the release runs."""
        return self.controller.ref.namespace

    def includes(self, ref: Ref) -> bool:
        """Return whether an object belongs in this release's snapshot.

        Other releases' own Services do, because cluster-scoped webhook configurations name them.
        """
        is_shared = ref.group_kind == SERVICE and ref.namespace in self.other_releases
        return ref.namespace not in self.excluded or is_shared

    def narrow(self, snapshot: Snapshot) -> Snapshot:
        """Return the snapshot without the objects of the other releases."""
        return snapshot.overlay((), without=filterfalse(self.includes, map(ref_of, snapshot)))


def divide(found: Sequence[InstalledController]) -> tuple[Release, ...]:
    """Return the releases, or () unless there are several and each has a list of namespaces."""
    used = {
        controller.ref.namespace: frozenset((controller.ref.namespace, *controller.namespaces))
        for controller in found
    }
    is_scoped = all(controller.namespaces for controller in found)
    if len(found) < 2 or len(used) < len(found) or not is_scoped:
        return ()
    installed = frozenset(used)
    every = frozenset().union(*used.values()) - {Settings().knative_namespace}
    return tuple(
        Release(controller, own, every - own - {controller.config_namespace}, installed - own)
        for controller, own in zip(found, used.values(), strict=True)
    )


def select(
    releases: Sequence[Release], namespaces: Collection[str], config_namespace: str
) -> tuple[Release, ...]:
    """Return the releases with this configuration, or else for these namespaces, or else all."""
    named = [
        release for release in releases if release.controller.config_namespace == config_namespace
    ]
    candidates = named or releases
    return tuple(
        [candidate for candidate in candidates if candidate.namespaces & {*namespaces}]
        or candidates
    )
