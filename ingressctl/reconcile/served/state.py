"""The value that `retention` builds and each restriction transforms."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any, NamedTuple

from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, Ref, owner_of, ref_of
from ingressctl.core.model import Access, Route
from ingressctl.core.results.outcome import Finding, Outcome, Patch
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.gateway_choice import GatewayChoice
from ingressctl.core.source.interface import Source
from ingressctl.core.source.visibility import PUBLIC, Visibility
from ingressctl.core.status import stored_routes
from ingressctl.core.values import Value
from ingressctl.extensions.second_hop.envoy_hop import EnvoyHop
from ingressctl.reconcile.diff import sync_and_prune

Routes = tuple[Route, ...]


class RefusedMove(NamedTuple):
    """The provider that an owner stays with, and why."""

    provider: str
    finding: Finding


class Served(Value, frozen=True):
    """Everything that is served for one owner, desired or retained.

    The provider receives `outcome.routes`. The stored route objects that `outcome.keep` retains
    stay in the cluster, and Envoy receives `proxied`.
    """

    obj: Raw
    source: Source | None
    outcome: Outcome
    kinds: tuple[Kind, ...]
    """The kinds of the owner's route objects."""
    proxied: Routes = ()
    """The desired and retained routes that are served over xDS."""
    retained: frozenset[Ref] = frozenset()
    """The routes in `proxied` that come from an earlier reconcile."""
    edited: Mapping[Ref, Raw] = {}
    """The retained route objects that a restriction has changed in place."""
    visibility: Visibility = PUBLIC
    """The hosts, tags and children that the source keeps private."""
    exposing: Mapping[Ref, Patch | None] = {}
    """The stored route objects that admit forbidden requests.

    Each has the patch to try if its update is rejected, or None if only a deletion would help.
    """
    access: Access | None = None
    """The policy of all the owner's routes."""
    is_withdrawn: bool = False
    """Whether the owner gets no public route, because it would be unprotected."""
    choice: GatewayChoice | None = None
    """The public gateways that the owner is limited to."""
    misplaced: frozenset[Ref] = frozenset()
    """The stored objects that serve the owner at a gateway that must not serve it."""
    findings: tuple[Finding, ...] = ()
    """Features that the provider lacks. They are reported with the provider's own findings."""
    hop: EnvoyHop | None = None
    """The second hop, if the public hosts of `outcome.routes` are forwarded to it."""
    refused_move: RefusedMove | None = None
    """Set if the owner stays with its previous provider, whose routes the pipeline then updates."""

    @property
    def is_exposed(self) -> bool:
        """Whether a desired route accepts requests from outside the cluster."""
        return any(route.is_exposed for route in self.outcome.routes)

    @property
    def is_protected(self) -> bool:
        """Whether the owner's policy denies anonymous requests."""
        return self.access is not None and self.access.requires_credentials

    @property
    def is_restricted(self) -> bool:
        """Whether anonymous requests from outside the cluster must not reach the owner."""
        return self.is_withdrawn or self.is_protected or self.visibility.is_private

    @property
    def must_close(self) -> bool:
        """Whether `exposing` overrides a pause. It does not if only a backend was lost."""
        return self.is_restricted or not self.outcome.keep.remove_public

    @property
    def is_forwarded(self) -> bool:
        """Whether the provider's objects forward the public hosts to the second hop."""
        return self.hop is not None

    def with_outcome(self, **changes: Any) -> Served:
        """Return a copy with other fields in the outcome."""
        return replace(self, outcome=replace(self.outcome, **changes))

    def map_routes(self, change: Callable[[Route], Route]) -> Served:
        """Change every route, and drop those that lose all their hosts."""
        changed = self.with_outcome(routes=_map(self.outcome.routes, change))
        return replace(changed, proxied=_map(self.proxied, change))

    def map_retained(self, change: Callable[[Route], Route]) -> Served:
        """Apply a change to each retained xDS route, and to no other."""
        if not self.retained:
            return self
        proxied = _map(
            self.proxied, lambda route: change(route) if route.ref in self.retained else route
        )
        return replace(self, proxied=proxied)

    def list_objects(self, reader: Reader) -> list[Raw]:
        """Return the owner's stored route objects."""
        owned = reader.owned(owner_of(self.obj), but=stored_routes.OtherKinds(self.kinds))
        return [obj for obj in owned if sync_and_prune.is_routing(obj, self.kinds)]

    def list_retained_objects(self, reader: Reader) -> list[Raw]:
        """Return the route objects that are exempt from pruning, as edited so far."""
        keep = self.outcome.keep
        stored = sorted(self.list_objects(reader), key=ref_of) if keep.retains_any else ()
        return [self.edited.get(ref_of(obj), obj) for obj in stored if keep.retains(ref_of(obj))]

    def exclude(self, refs: Iterable[Ref]) -> Served:
        """Delete these route objects even if they would be retained."""
        keep = self.outcome.keep
        return self.with_outcome(keep=replace(keep, excluded=keep.excluded.union(refs)))


NOTHING = Served({}, None, Outcome(), ())


def _map(routes: Routes, change: Callable[[Route], Route]) -> Routes:
    return tuple(route for route in map(change, routes) if route.groups or route.alias)
