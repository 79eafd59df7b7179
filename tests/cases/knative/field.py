"""Run field cases through the reconcilers that replace Knative Serving.

The inputs are excerpts of a cluster. A status that a case gives is observed: it stays as given, and
what the excerpt omits around it is filled in. Routes and DomainMappings are always reconciled.
"""

import functools
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ingressctl.api.knative import ingresses, keys
from ingressctl.api.records import replace
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    controller_ref,
    labels_of,
    owner_of,
    ref_of,
)
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind, Reader, Snapshot
from ingressctl.core.source.interface import Reconcile
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.extensions.serving import resources
from ingressctl.reconcile import pipeline, registry
from ingressctl.sources.knative.domain_mapping import checks as mapping_checks
from ingressctl.sources.knative.route import rollout
from tests.cases import comparison

SERVICE, ROUTE = resources.KSERVICE.identity, resources.ROUTE.identity
CONFIGURATION, REVISION = resources.CONFIGURATION.identity, resources.REVISION.identity
KINGRESS, CERTIFICATE = resources.KINGRESS.identity, resources.CERTIFICATE.identity
MAPPING = mapping_checks.KIND
ROUTING_KINDS = (MAPPING, ROUTE)

_CLAIMS = re.compile("ClusterDomainClaim|autocreate-cluster-domain-claims|DomainAlreadyClaimed")
_POD = {"containers": [{"name": "user-container", "image": "registry.example/omitted"}]}
_OMITTED_SPECS = {
    SERVICE: {"template": {"spec": _POD}},
    CONFIGURATION: {"template": {"spec": _POD}},
    REVISION: _POD,
}


@dataclass(frozen=True)
class Excerpt:
    """The objects whose status a case gives, and whether the case leaves out domain claims."""

    observed: frozenset[Ref]
    omits_claims: bool

    def after(self, entry: Mapping[str, Any]) -> Excerpt:
        """Return the excerpt after a variant or step. A spec without a status is reconciled."""
        applied = comparison.parse_documents(entry.get("apply"))
        given = select_observed((*applied, *comparison.parse_documents(entry.get("observe"))))
        return replace(self, observed=self.observed.difference(map(ref_of, applied)) | given)

    def complete(self, world: Snapshot, settings: Settings) -> Snapshot:
        """Add the specs, domain claims and ingress class that the case leaves out."""
        added = [_fill_in(obj) for obj in world if ref_of(obj) in self.observed]
        if self.omits_claims:
            added += _grant_claims(world)
        return world.overlay((*added, *_select_class(world, settings)))

    def list_sources(self) -> Mapping[Kind, Reconcile]:
        """Return the reconcilers of Knative's kinds."""
        sources = {**pipeline.SERVING, KINGRESS: pipeline.SOURCES[KINGRESS]}
        return {kind: functools.partial(self._reconcile, one) for kind, one in sources.items()}

    def _reconcile(
        self, reconcile: Reconcile, obj: Raw, *, reader: Reader, now: datetime
    ) -> Outcome:
        ref = ref_of(obj)
        if ref not in self.observed:
            return reconcile(obj, reader=reader, now=now)
        if ref[:2] in (SERVICE, CONFIGURATION):
            return Outcome(objects=())  # new Revisions would contradict the given status
        return replace(reconcile(obj, reader=reader, now=now), status=None)

    def list_subjects(self, world: Snapshot) -> list[Raw]:
        """Return the objects that `status` and `error` describe, in the order of the input."""
        for kind in (MAPPING, SERVICE, ROUTE, CONFIGURATION):
            if found := [obj for obj in world.list(kind) if ref_of(obj) not in self.observed]:
                return sorted(found, key=lambda obj: owner_of(obj).created)
        return []


def omits_claims(case: Mapping[str, Any]) -> bool:
    """Return whether the case takes the claims of its DomainMappings for granted."""
    return _CLAIMS.search(str(case)) is None


def select_observed(objects: Iterable[Raw]) -> frozenset[Ref]:
    """Return the objects whose status stays as given."""
    return frozenset(
        ref_of(obj)
        for obj in objects
        if obj.get("status") and not (ref_of(obj)[:2] in ROUTING_KINDS and obj.get("spec"))
    )


def list_omitted_configurations(objects: Sequence[Raw]) -> list[dict[str, Any]]:
    """Return the Configurations of observed Revisions that no object provides."""
    observed = select_observed(objects)
    provided = {
        ref[2:]
        for ref in map(ref_of, objects)
        if ref[:2] == CONFIGURATION or (ref[:2] == SERVICE and ref not in observed)
    }
    named = {
        (ref.namespace, name)
        for obj in objects
        if (ref := ref_of(obj))[:2] == REVISION
        and ref in observed
        and (name := labels_of(obj).get(keys.CONFIGURATION))
    }
    return [
        {
            "apiVersion": "serving.knative.dev/v1",
            "kind": "Configuration",
            "metadata": {"namespace": namespace, "name": name},
            "status": {"observedGeneration": 0},
        }
        for namespace, name in sorted(named - provided)
    ]


def _fill_in(obj: Raw) -> Raw:
    """Add a missing spec. A status without observedGeneration describes the current spec."""
    if spec := _OMITTED_SPECS.get(ref_of(obj)[:2]):
        obj = {"spec": spec, **obj}
    if generation := obj["metadata"].get("generation"):
        obj = {**obj, "status": {"observedGeneration": generation, **(obj.get("status") or {})}}
    return obj


def _grant_claims(world: Snapshot) -> Iterator[Raw]:
    claim = resources.DOMAIN_CLAIM
    newest_first = sorted(world.list(MAPPING), key=lambda obj: owner_of(obj).created, reverse=True)
    for name, namespace in {ref.name: ref.namespace for ref in map(ref_of, newest_first)}.items():
        if world.get(Ref(*claim.identity, "", name)) is None:
            yield {
                "apiVersion": claim.api_version(claim.versions[0]),
                "kind": claim.kind,
                "metadata": {"name": name},
                "spec": {"namespace": namespace},
            }


def _select_class(world: Snapshot, settings: Settings) -> Iterator[Raw]:
    """Yield config-network with the ingress class of the provider under test, if there is one."""
    if adapter := adapter_registry.list_adapters(registry.load_providers()).get(settings.provider):
        metadata = {"namespace": settings.knative_namespace, "name": "config-network"}
        empty = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}
        config = world.get(ref_of(empty)) or empty
        data = {**(config.get("data") or {}), "ingress-class": adapter.ingress_class}
        yield {**config, "data": data}


def assume_infrastructure(world: Snapshot, settings: Settings) -> Settings:
    """Assume that pods and gateways become ready. Routes and DomainMappings wait for children."""
    kinds = (kind for kind in (*pipeline.SERVING, KINGRESS) if kind not in ROUTING_KINDS)
    fresh = frozenset(ref_of(obj) for kind in kinds for obj in world.list(kind))
    return replace(settings, write=settings.write | {"serving"}, fresh=fresh)


def report_certificates(world: Snapshot) -> Snapshot:
    """Give each requested Certificate the status of the case's Certificate for the same names.

    Cases cannot know the generated name of a Certificate.
    """
    certificates = world.list(CERTIFICATE)
    given = {_get_names(obj): obj.get("status") for obj in certificates if not controller_ref(obj)}
    changed = []
    for obj in filter(controller_ref, certificates):
        if status := given.get(_get_names(obj)):
            status = {**status, "observedGeneration": obj["metadata"].get("generation") or 0}
            if status != obj.get("status"):
                changed.append({**obj, "status": status})
    return world.overlay(changed) if changed else world


def _get_names(certificate: Raw) -> tuple[str, frozenset[str]]:
    names = (certificate.get("spec") or {}).get("dnsNames") or ()
    return ref_of(certificate).namespace, frozenset(names)


def select_compared(world: Snapshot, expected: Iterable[Raw]) -> Iterator[Raw]:
    """Yield the KIngresses and all objects of the expected kinds.

    The class and rollout annotations, which Knative always adds, count if the case states them.
    """
    stated = {ref_of(obj): annotations_of(obj) for obj in expected}
    for kind in {KINGRESS, *(ref[:2] for ref in stated)}:
        for obj in world.list(kind):
            omitted = {ingresses.CLASS_ANNOTATION, rollout.ANNOTATION}
            omitted.difference_update(stated.get(ref_of(obj), ()))
            kept = {key: text for key, text in annotations_of(obj).items() if key not in omitted}
            yield {**obj, "metadata": {**obj["metadata"], "annotations": kept}}
