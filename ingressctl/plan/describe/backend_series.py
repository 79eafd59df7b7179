"""Find the Prometheus series of the backends in an object's traffic splits."""

from collections.abc import Mapping
from contextlib import suppress
from datetime import UTC, datetime

from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.backend_metrics import Measurement
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.model import Service
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions import backend_series
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.traffic_splits import REVISION, TrafficSplit


def locate(
    description: Description, settings: Settings, providers: Mapping[str, Provider]
) -> dict[str, Measurement]:
    """Return the series of each backend, by its name.

    A manifest does not show which gateway serves it. So the series of the built-in gateway and of
    Istio, which depend only on the backend's name, are always included.
    """
    reader = Reader(description.snapshot, settings, providers=providers)
    found = {}
    for split in description.splits:
        for name in filter(None, (share.backend for share in split.shares)):
            backend = Service(split.owner.namespace, name)
            routed = _locate_routed(description, split, name, reader)
            series = (
                *routed.series,
                *backend_series.locate_by_name(backend, envoy_hop.ENVOY, reader).series,
                request_metrics.select_istio_service(backend.namespace, name),
            )
            found[name] = replace(routed, series=tuple(dict.fromkeys(series)))
    return found


def find_start(description: Description) -> datetime | None:
    """Return the time from which the series count only the current models, if it is known.

    A new model keeps its predecessor's Service, and on Envoy Gateway its position in the route.
    """
    times = [description.rollout.serving_since] if description.rollout else []
    for split in description.splits:
        namespace = split.owner.namespace
        times += (
            _find_model_start(namespace, share.backend, description) for share in split.shares
        )
    return max(filter(None, times), default=None)


def _find_model_start(namespace: str, backend: str, description: Description) -> datetime | None:
    """Return when a revision became ready, or a Deployment last replaced a pod for a new spec."""
    for kind, condition, field in (
        (REVISION, "Ready", "lastTransitionTime"),
        (DEPLOYMENT, "Progressing", "lastUpdateTime"),
    ):
        status = get_mapping(description.snapshot.get(Ref(*kind, namespace, backend)), "status")
        with suppress(ValueError):
            text = str(conditions.get_condition(status, condition).get(field))
            return datetime.fromisoformat(text).astimezone(UTC)
    return None


def _locate_routed(
    description: Description, split: TrafficSplit, name: str, reader: Reader
) -> Measurement:
    if split.owner.group_kind == KNATIVE_SERVICE and (service := reader.get(split.owner)):
        return backend_series.locate_revision(description.obj, service, name, reader)
    if description.step is None or not description.step.outcome.provider:
        return Measurement()
    provider = description.step.outcome.provider
    return backend_series.locate_service(description.obj, name, provider, reader)
