"""Add the routes that Knative would create to a snapshot that lacks them.

Manifests have no KIngresses, and those of a cluster are outdated once a change edits their Service
or Knative's ConfigMaps. `sources.knative.prediction` supplies the objects in both cases, so that
the route tables are the same as after a simulation of all of Serving.
"""

from collections.abc import Container, Iterable, Iterator, Mapping

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, owner_of, ref_of
from ingressctl.core.access import policy
from ingressctl.core.kinds import CONFIG_MAP, KNATIVE_ROUTE, KNATIVE_SERVICE, VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.prediction import network_objects, traffic
from ingressctl.sources.knative.prediction.network_objects import Prediction
from ingressctl.sources.kserve.common import configuration

PROVIDER = "knative"
"""The provider that is shown for a predicted route, which no object defines yet."""


class Completion(Record):
    """A reader that includes the predicted objects, and the prediction for each source."""

    reader: Reader
    predictions: Mapping[Ref, Prediction]
    original: Reader
    """The reader without the predicted objects. It has the results that earlier checks cached."""

    def map_sources(self) -> dict[Ref, Ref]:
        """Map each predicted route object to its Knative Service or DomainMapping."""
        return {
            ref_of(obj): ref
            for ref, prediction in self.predictions.items()
            for obj in prediction.routing
        }

    def iter_findings(self) -> Iterator[Finding]:
        """Report the predictions that failed, on the object that the user wrote."""
        for ref, item in self.predictions.items():
            subject = controller_ref(self.reader.get(ref) or {}) or ref
            if item.failure:
                yield Finding.of(
                    codes.KNATIVE_CANNOT_ROUTE, subject, name=ref.name, text=item.failure
                )
            elif item.unknown:
                yield Finding.of(codes.ROUTES_UNKNOWN, subject, text=item.unknown).lower_if(True)
            yield from (
                finding for finding in item.findings if finding.code == codes.LOCAL_TAG_EXPOSED
            )


def list_sources(reader: Reader) -> list[Raw]:
    """Return the Knative Services, the DomainMappings and the Routes that users wrote."""
    return network_objects.list_sources(reader)


def find_failures(owners: Container[Ref], reader: Reader) -> Iterator[Finding]:
    """Report the owners, or their components, for which Knative cannot create a route."""
    sources = (
        obj for obj in list_sources(reader) if (controller_ref(obj) or ref_of(obj)) in owners
    )
    found = complete(reader, sources).iter_findings()
    return (finding for finding in found if finding.code == codes.KNATIVE_CANNOT_ROUTE)


def list_proxied_sources(reader: Reader) -> list[Raw]:
    """Return the sources whose ingress class belongs to a provider without route objects."""
    names = ((obj, network_objects.find_provider(obj, reader)) for obj in list_sources(reader))
    return [obj for obj, name in names if name and not reader.providers[name].kinds]


def complete(
    reader: Reader,
    sources: Iterable[Raw] | None = None,
    followed: Container[Ref] | None = None,
) -> Completion:
    """Predict the routes of `sources`, by default all, unless the snapshot has their current ones.

    If `followed` is given, only those stored KIngresses count as current.
    """
    predictions: dict[Ref, Prediction] = {}
    added: list[Raw] = []
    replaced: list[Ref] = []
    for source in list_sources(reader) if sources is None else sources:
        if not _needs_prediction(source, reader, followed):
            continue
        item = network_objects.predict(source, reader)
        predictions[ref_of(source)] = item
        if item.ingress is None:  # Knative keeps a stored KIngress that it cannot update
            continue
        replaced += map(ref_of, reader.owned(owner_of(item.ingress)))
        added += (item.ingress, *item.routing)
        added += (obj for obj in item.related if not reader.exists(ref_of(obj)))
    if not added:
        return Completion(reader, predictions, original=reader)
    snapshot = reader.snapshot.overlay((), without=replaced) if replaced else reader.snapshot
    completed = Reader(snapshot.overlay(added), reader.settings, providers=reader.providers)
    return Completion(completed, predictions, original=reader)


def add_traffic_status(service: Raw, reader: Reader) -> Raw:
    """Return a Knative Service with the traffic of its predicted routes in its status."""
    targets = [
        {
            "revisionName": target.revision,
            "percent": target.percent,
            "tag": target.tag,
            "latestRevision": target.is_latest,
        }
        for target in traffic.resolve_targets(service, reader=reader)
    ]
    return {**service, "status": {"traffic": targets}}


def is_routed_by_proxy(source: Raw, reader: Reader) -> bool:
    """Return whether ingressctl's Envoy routes to a Service's revisions without a KIngress."""
    configured = configuration.load_ingress_or_default(reader).provider.get("Knative", "")
    if (reader.settings.provider or configured) == envoy_hop.ENVOY:
        return True
    # Only a proxy's table can show the policy.
    is_service = kind_of(source) == KNATIVE_SERVICE
    return is_service and bool(envoy_hop.load(reader) and policy.read_declared(source))


def is_served_by_ingressctl(source: Raw, reader: Reader) -> bool:
    """Return whether ingressctl is known to be the network layer of a Service or DomainMapping."""
    if not reader.settings.controller.routes.has_providers:
        return False
    if reader.settings.ingress_classes is None:
        return is_routed_by_proxy(source, reader)
    return network_objects.is_served(source, reader)


def _needs_prediction(source: Raw, reader: Reader, followed: Container[Ref] | None) -> bool:
    """Return whether a source's routes are missing from the snapshot, or outdated in it."""
    if traffic.is_known_to_be_unserved(source, reader) or is_routed_by_proxy(source, reader):
        return False
    ref = network_objects.get_ingress_ref(source)
    if not reader.exists(ref):
        return followed is not None or not _has_stored_routes(ref, reader)
    if followed is not None:
        has_traffic = kind_of(source) in (KNATIVE_SERVICE, KNATIVE_ROUTE)
        return ref not in followed and (
            has_traffic or network_objects.is_direct_mapping(source, reader)
        )
    return _is_outdated(source, ref, reader)


def _has_stored_routes(ingress: Ref, reader: Reader) -> bool:
    """Return whether the snapshot has route objects of a KIngress that it lacks.

    A user who may not list KIngresses can still read their route objects.
    """
    if reader.exists(Ref(*VIRTUAL_SERVICE, ingress.namespace, f"{ingress.name}-ingress")):
        return True
    stub = {
        "apiVersion": f"{ingress.group}/v1alpha1",
        "kind": ingress.kind,
        "metadata": {"name": ingress.name, "namespace": ingress.namespace},
    }
    return bool(reader.owned(owner_of(stub)))


def _is_outdated(source: Raw, ingress: Ref, reader: Reader) -> bool:
    """Return whether the simulated change makes Knative rewrite a stored KIngress."""
    previous, settings = reader.snapshot.previous, reader.settings
    if previous is None or previous.get(ingress) != reader.get(ingress):
        return False
    if settings.replaces_serving and not settings.is_predicted(source):
        return False
    old, namespace = previous.get(ref_of(source)), settings.knative_namespace
    has_same_config = previous.list(CONFIG_MAP, namespace) == reader.list(CONFIG_MAP, namespace)
    is_unchanged = old == source and has_same_config
    if old is None or (is_unchanged and not network_objects.is_direct_mapping(source, reader)):
        return False
    before = Reader(previous, settings, providers=reader.providers)
    return network_objects.predict(old, before) != network_objects.predict(source, reader)
