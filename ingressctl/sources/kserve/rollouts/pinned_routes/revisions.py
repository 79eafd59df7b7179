"""Observe a component's Knative objects, and whether they have the model of the current spec.

KServe's copy of their status is not used, because it stops while KServe cannot reconcile.
"""

from collections.abc import Callable
from datetime import datetime
from functools import cache

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import pod_texts, rollout_holds
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollouts import Pin
from ingressctl.api.observed_generation import get_generation, is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import (
    Raw,
    controller_of,
    is_terminating,
    labels_of,
    owner_of,
    ref_of,
)
from ingressctl.core.kinds import KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.inferenceservice import components_phase
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import names
from ingressctl.sources.kserve.rollouts import model_identity, pod_pools
from ingressctl.sources.kserve.rollouts.knative import frozen_routes, revision_state
from ingressctl.sources.kserve.rollouts.knative.revision_sizes import Versions
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision


class Component(Versions, frozen=True):
    """A component beside KServe. `latest` has no name until its Revision exists."""

    service: Raw
    """Its Knative Service. This and the Route are empty if missing."""
    source: str
    """The identity of the model in the spec."""
    is_written: bool
    """Whether KServe has written that model to the Knative Service."""
    pin: Pin
    """Its next entry in the progress: the last written model, and the pinned revision."""


def observe(scope: ServiceScope, name: str, stored: Pin, now: datetime) -> Component:
    """Return a component's state. `stored` is its entry in the progress."""
    service, route = read_objects(scope, name)
    source = identify_source(scope, name)
    current = Pin(source=source, generation=get_generation(service))
    predict = cache(lambda: _predict_template(scope, service, now))  # it builds every component
    if service and pod_pools.has_no_spare(scope):
        template = model_identity.hash_template(predict())
        current = replace(current, spec=model_identity.hash_spec(scope, name), template=template)
    is_written = bool(service) and _is_written(scope, name, service, source, stored, predict)
    stable = revision_state.read(scope, _find_stable(scope, name, service, route))
    created = get_text(service, "status", "latestCreatedRevisionName")
    if _is_edit_pending(current, stored):  # a rollout that is running ends first
        current = replace(current, spec=stored.spec, template=stored.template)
        is_written = is_written and stable.name != created
    latest = _find_latest(scope, service if is_written else {})
    released = stable.name if route_pins.is_released(service, route) else stored.released
    return Component(
        name=name,
        routing=route,
        created=created,
        stable=stable,
        latest=latest,
        has_new_model=bool(stable.raw) and latest.model != stable.model,
        service=service,
        source=source,
        is_written=is_written,
        pin=replace(
            current if is_written else stored,
            stable=route_pins.get_stable(route),
            released=released,
        ),
    )


def read_objects(scope: ServiceScope, name: str) -> tuple[Raw, Raw]:
    """Return a component's Knative Service and Route, unless they have another owner."""
    service, route = (
        scope.reader.get(scope.build_ref(kind, scope.service.object_name(name))) or {}
        for kind in (KNATIVE_SERVICE, KNATIVE_ROUTE)
    )
    # A restore drops owner references.
    if labels_of(service).get(names.SERVICE_LABEL) != scope.service.name or is_terminating(service):
        return {}, {}
    is_foreign = controller_of(route) and not owner_of(service).controls(route)
    if is_foreign or is_terminating(route):
        return service, {}
    return service, frozen_routes.with_served_shares(scope, route)


def identify_source(scope: ServiceScope, name: str) -> str:
    """Identify the model in the spec. Without its runtime, any edit may have changed it."""
    return model_identity.identify_component(scope, name) or model_identity.hash_spec(scope, name)


def _find_stable(scope: ServiceScope, name: str, service: Raw, route: Raw) -> str:
    """Return the pinned revision.

    Without a pin, it is the first of these that exists: the one that an earlier pin has recorded,
    the one that a hold has kept, one that KServe names beside a canary, the latest ready.
    """
    if route_pins.is_pinned(route):
        return route_pins.get_stable(route)
    known = [route_pins.get_stable(route), route_pins.get_stable(service)]
    if route_pins.is_released(service, route):  # KServe may have promoted a fix since
        known = []
    if service and rollout_holds.is_held(scope.service.raw, name):
        known.append(get_text(scope.service.status, "components", name, rollout_pins.STABLE_FIELD))
    known += (target.get("revisionName") or "" for target in route_pins.list_targets(service))
    existing = (item for item in known if revision_state.read(scope, item).raw)
    return next(existing, get_text(service, "status", "latestReadyRevisionName"))


def _is_written(
    scope: ServiceScope,
    name: str,
    service: Raw,
    source: str,
    last_match: Pin,
    predict: Callable[[], Raw],
) -> bool:
    """Return whether KServe has written the spec's model, `source`, to the Knative Service.

    KServe does not report which edit it has seen, so this is inferred. `last_match` has the model
    and the Knative Service's generation from the last time that the answer was yes. Since then:

    | KServe has written | The spec                | The answer                                    |
    |--------------------|-------------------------|-----------------------------------------------|
    | nothing            | has the same model      | Yes, still                                    |
    | nothing            | has another model       | Yes, if the template equals the predicted one |
    | something          | can be built            | Yes, if the template has the user's values    |
    | something          | cannot be built         | Yes, for lack of better evidence              |

    The third row asks for less than the second, because releases and forks write other templates.
    """
    actual = get_mapping(service, "spec", "template")
    if get_generation(service) == last_match.generation:
        if source == last_match.source:
            return True
        predicted = _describe_model(predict())
        return bool(predicted) and predicted == model_identity.describe_template(actual)
    predicted = _describe_model(predict())
    if not predicted:
        return True
    chosen = scope.get_component_spec(name)
    return not pod_texts.is_missing_any(chosen, desired=predicted, stored=actual)


def _is_edit_pending(current: Pin, last_match: Pin) -> bool:
    """Return whether KServe has yet to write an edit of the template, even one for the same model.

    Under a full quota, it cannot do so until the rollout has freed a pod.
    """
    if not (current.template and last_match.template):
        return False
    is_edited = current.spec != last_match.spec and current.template != last_match.template
    return is_edited and current.generation == last_match.generation


def _describe_model(template: Raw) -> tuple[Raw, ...]:
    return model_identity.describe_template(template) if template else ()


def _predict_template(scope: ServiceScope, service: Raw, now: datetime) -> Raw:
    """Return the template that KServe writes next, or nothing if it cannot be built."""
    trial = replace(scope, draft=StatusDraft.of(scope.service, scope.reader))
    try:
        children = components_phase.reconcile(trial, now).children
    except ConfigError:
        return {}
    body = next((child.body for child in children if child.ref == ref_of(service)), None)
    return get_mapping(body, "spec", "template")


def _find_latest(scope: ServiceScope, service: Raw) -> Revision:
    """Return the Revision that has the Knative Service's template, once its images are resolved."""
    status, template = get_mapping(service, "status"), get_mapping(service, "spec", "template")
    revision = revision_state.read(scope, get_text(status, "latestCreatedRevisionName"))
    is_confirmed = (
        is_observed(service) and conditions.get_status(status, "ConfigurationsReady") == "True"
    )
    if revision.is_resolved and (is_confirmed or revision.has_template(template)):
        return revision
    return revision_state.read(scope, "")
