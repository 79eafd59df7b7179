"""Reconcile today's objects with another configuration, usually the last accepted one.

Suppose that an administrator mistypes ingressDomain. The cache then has only the new ConfigMap, but
the guard needs the routes that the previous one would give a service now, with its current canaries
and weights. A `Replay` is the cache with the previous ConfigMaps swapped in, so the ordinary
pipeline computes those routes. It copies no objects, and never changes the cache.
"""

import contextlib
from collections.abc import Iterator, Mapping
from datetime import datetime
from urllib.parse import urlsplit

from ingressctl.api.calls import Call
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, kind_of, labels_of, owner_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.naming import InvalidNameError, is_in_cluster
from ingressctl.core.passes import ownership
from ingressctl.core.provider import Provider
from ingressctl.core.routing import knative_hosts
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Claim, Claimant, Reader, Snapshot, precedence
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.status.stored_routes import OtherKinds
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.guard.baseline import RoutingInputs
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry


class Replay(Snapshot):
    """A view of the cache with the ConfigMaps and flags of `inputs`.

    In Knative mode, a service's host comes from the status of its Knative Service, and Knative
    updates those one by one after a change of domain. With `predict_urls`, every Knative Service
    shows the URL that it will have under `inputs`, so the guard can count all affected services
    before the first one has moved.
    """

    def __init__(
        self, cache: Snapshot, settings: Settings, inputs: RoutingInputs, *, predict_urls: bool
    ) -> None:
        self.settings = inputs.apply_flags(settings)
        config_maps = inputs.build_config_maps(cache, settings)
        objects = _Overlay(cache, config_maps, self.settings, predict_urls=predict_urls)
        super().__init__(objects, cache.index)
        self.is_live, self.probes = cache.is_live, cache.probes
        self.alias_probes, self.incomplete = cache.alias_probes, cache.incomplete
        self.get_proxied, self.managed_since = cache.get_proxied, cache.managed_since
        self._cache = cache
        self._claims_by_host: dict[str, list[Claim]] | None = None

    def __bool__(self) -> bool:
        """Return True. The default would count the objects, and decode every one of them."""
        return True

    def reconcile(
        self, obj: Raw, reconcile: Reconcile, providers: Mapping[str, Provider], now: datetime
    ) -> ReconcileResult:
        """Run the pipeline for one object in this view."""
        try:
            return pipeline.reconcile_one(
                obj, reconcile, self, self.settings, now=now, providers=providers
            )
        finally:
            self.forget_derived_values()

    def predict_component_urls(self, obj: Raw) -> Raw:
        """Return a service whose status has the public hosts of its Knative Services in this view.

        With its stored URLs, it would seem to be in the middle of a move. It would then wait for
        Knative, and build no routes, at times when the real service does not wait.
        """
        for child in self.owned(owner_of(obj), but=OtherKinds({KNATIVE_SERVICE})):
            component = labels_of(child).get("component", "")
            stored = urlsplit(get_text(obj, "status", "components", component, "url"))
            host = urlsplit(get_text(child, "status", "url")).netloc
            if self._is_public(stored.netloc) and self._is_public(host):
                urls = {component: {"url": f"{stored.scheme}://{host}"}}
                obj = apply_merge_patch(obj, {"status": {"components": urls}})
        return obj

    def _is_public(self, host: str) -> bool:
        return bool(host) and not is_in_cluster(host, self.settings.cluster_domain)

    def list_claimed_hosts(self, obj: Raw) -> list[str]:
        """Return an object's claimed public hosts, the main one first, even if it is not ready."""
        reader = Reader(self, self.settings, providers={})
        names: list[str] = []
        for claimant in pipeline.CLAIMANTS:
            if claimant.kind == kind_of(obj):
                with contextlib.suppress(Exception):  # the object's own reconcile reports it
                    claims = filter(ownership.is_desired, claimant.of(obj, reader))
                    names.extend(claim.host for claim in claims)
        self.forget_derived_values()
        return names

    def list_unclaimed_hosts(self, obj: Raw) -> list[str]:
        """Return the other public hosts that may lead to an object, such as that of its path."""
        source, names = registry.find_source(obj), list[str]()
        if source and source.hosts.list_unclaimed:
            reader = Reader(self, self.settings, providers={})
            with contextlib.suppress(Exception):  # the object's own reconcile reports it
                names.extend(source.hosts.list_unclaimed(obj, reader))
        self.forget_derived_values()
        return names

    def list_gateways(self, obj: Raw, providers: Mapping[str, Provider]) -> set[tuple[str, str]]:
        """Return the providers and gateways of one object, whether or not it is ready."""
        source, found = registry.find_source(obj), set[tuple[str, str]]()
        if source and source.hosts.list_gateways:
            reader = Reader(self, self.settings, providers=providers)
            with contextlib.suppress(Exception):  # the object's own reconcile reports it
                found.update(source.hosts.list_gateways(obj, reader))
        self.forget_derived_values()
        return found

    def list_calls_to(self, target: Ref) -> tuple[Call, ...]:
        """Return the calls of a target from the cache's index. No configuration changes them."""
        return self._cache.list_calls_to(target)

    def forget_derived_values(self) -> None:
        """Drop what readers have derived. The watch events that outdate it do not reach a view."""
        self.memo.clear()
        self.derivations.clear()

    def claims(
        self, host: str, *, settings: Settings, claimants: tuple[Claimant, ...]
    ) -> tuple[Claim, ...]:
        """Return the claims to a host, the winner first.

        The cache indexes the hosts of the current configuration, so this view needs its own index.
        That takes a pass over all services, so it is built once, and only deletions update it.
        """
        if self._claims_by_host is None:
            self._claims_by_host = {}
            for claim in sorted(self._list_claims(claimants), key=precedence):
                self._claims_by_host.setdefault(claim.host, []).append(claim)
        claims = self._claims_by_host.get(host, ())
        return tuple(claim for claim in claims if self.get(claim.holder) is not None)

    def _list_claims(self, claimants: tuple[Claimant, ...]) -> Iterator[Claim]:
        """Decode one object at a time, to keep the memory of a large cluster flat."""
        reader = Reader(self, self.settings, providers={})
        for claimant in claimants:
            for ref in self.index.list_refs(claimant.kind, None):
                with contextlib.suppress(Exception):  # the object's own reconcile reports it
                    yield from claimant.of(self._objects[ref], reader)
                self.memo.clear()


class _Overlay(Mapping[Ref, Raw]):
    """The cache's objects, with `config_maps` in place of the stored ones. None hides an object."""

    def __init__(
        self,
        cache: Snapshot,
        config_maps: Mapping[Ref, Raw | None],
        settings: Settings,
        *,
        predict_urls: bool,
    ) -> None:
        self._cache = cache
        self._config_maps = config_maps
        self._predict_urls = predict_urls
        present = {ref: obj for ref, obj in config_maps.items() if obj is not None}
        self._config = Reader(Snapshot(present), settings, providers={})

    def __getitem__(self, ref: Ref) -> Raw:
        obj = self._config_maps[ref] if ref in self._config_maps else self._cache.get(ref)
        if obj is None:
            raise KeyError(ref)
        if self._predict_urls and ref.group_kind == KNATIVE_SERVICE:
            return self._predict_url(obj)
        return obj

    def __iter__(self) -> Iterator[Ref]:
        return (ref for ref in {*map(ref_of, self._cache), *self._config_maps} if ref in self)

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def _predict_url(self, service: Raw) -> Raw:
        """Replace the host in a Knative Service's URL. One that has no URL yet gets none."""
        status = service.get("status") or {}
        scheme = str(status.get("url") or "").partition("://")[0]
        try:
            host = knative_hosts.render_object_host(service, self._config)
        except ConfigError, InvalidNameError:  # Knative rejects such a configuration too
            return service
        return {**service, "status": {**status, "url": f"{scheme}://{host}"}} if scheme else service
