"""Validation of an InferenceService and its components."""

from collections.abc import Iterable, Iterator, Mapping

from ingressctl.api.admission import (
    canaries,
    containers,
    implementations,
    multinode,
    names,
    scaling,
    storage,
    tracing,
)
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config import mode_resolution
from ingressctl.api.kserve.models.inferenceservices import Component, InferenceService, Predictor
from ingressctl.api.kserve.releases import NO_FEATURES, Feature, Features
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

_LOGGER_MODES = ("all", "request", "response")


def validate(
    service: InferenceService,
    *,
    config: Mapping[str, str],
    differs: Differs,
    peers: Iterable[Raw],
    lacking: Features = NO_FEATURES,
    is_stored: bool = False,
) -> Iterator[FieldError]:
    """Yield every validation error of the service. `is_stored` skips the later rules."""
    yield from names.validate_service_name(service)
    if not is_stored:
        yield from _apply_later_rules(service, lacking)
    if differs(Switch.VALIDATE_PREDICTOR_NAMES):
        yield from names.validate_predictor_name(service.spec.predictor, "spec.predictor")
        derived = names.list_derived_names(service, _resolve_mode(service, config))
        yield from names.validate_lengths(derived, Switch.VALIDATE_PREDICTOR_NAMES)
    yield from scaling.validate_autoscaler_class(service)
    if Feature.BLOCKED_ENV not in lacking:
        yield from containers.validate_env(service)
    yield from multinode.validate(service, differs=differs, peers=peers)
    yield from containers.validate_transformer_storage(service.spec.predictor)
    if Feature.MODEL_NAME_CHECK not in lacking:
        yield from _validate_no_container_name(service.spec.predictor)
    for name, component in implementations.list_components(service):
        yield from storage.validate(component, f"spec.{name}")
        yield from _validate_component(service, name, component, differs, lacking)
    yield from _validate_traffic_percents(service, config, differs)
    if Feature.CANARY_FIELDS not in lacking:
        yield from canaries.validate(service, differs=differs)


def _apply_later_rules(service: InferenceService, lacking: Features) -> Iterator[FieldError]:
    """Apply the rules that only refuse a request, because services that break them are running."""
    if service.spec.tracing is not None and Feature.TRACING_CHECK not in lacking:
        yield from tracing.validate(service.spec.tracing)
    if Feature.UNUSED_KEDA_CLASS in lacking:
        yield from scaling.validate_keda_is_used(service)
    for name, component in implementations.list_components(service):
        if Feature.INTERNAL_STORAGE in lacking:
            yield from storage.validate_hosts(component, f"spec.{name}")
        if component.autoScaling:
            yield from scaling.validate_metric_entries(service, component, f"spec.{name}", lacking)


def _validate_no_container_name(predictor: Predictor) -> Iterator[FieldError]:
    for key, model in containers.iter_model_containers(predictor):
        if model.name:
            yield FieldError(
                "the 'name' field is not allowed in standard predictor",
                f"spec.predictor.{key}.name",
                "remove it: the container's name is always kserve-container",
            )


def _validate_component(
    service: InferenceService, name: str, component: Component, differs: Differs, lacking: Features
) -> Iterator[FieldError]:
    path = f"spec.{name}"
    if implementations.count(component) != 1:
        yield FieldError(
            implementations.format_exactly_one_error(name),
            path,
            "specify exactly one of them",
            _find_responsible_switch(component),
        )
    if isinstance(component, Predictor) and differs(Switch.REQUIRE_KSERVE_CONTAINER):
        yield from containers.validate_serving_container(component, path)
    yield from scaling.validate_concurrency_and_replicas(component, path)
    if differs(Switch.VALID_ROUTE_TIMEOUTS):
        yield from _validate_timeout(component, path)
    yield from _validate_logger(component, path)
    yield from scaling.validate_metrics(service, component, path, differs=differs, lacking=lacking)


def _validate_timeout(component: Component, path: str) -> Iterator[FieldError]:
    """Reject a negative timeout. KServe accepts one and then generates invalid objects."""
    if (component.timeout or 0) < 0:
        yield FieldError(
            f"{path}.timeout must not be negative, got {component.timeout}",
            f"{path}.timeout",
            "use a number of seconds; 0 means no limit",
            Switch.VALID_ROUTE_TIMEOUTS,
        )


def _find_responsible_switch(component: Component) -> str:
    """Return the switch that rejects `model` next to a framework key, if both are set.

    KServe silently replaces `model` with the framework key.
    """
    both = (
        isinstance(component, Predictor)
        and component.model
        and implementations.list_frameworks(component)
    )
    return Switch.REJECT_TWO_IMPLEMENTATIONS if both else ""


def _validate_logger(component: Component, path: str) -> Iterator[FieldError]:
    if component.logger is not None and component.logger.mode not in _LOGGER_MODES:
        yield FieldError(
            "invalid logger type", f"{path}.logger.mode", "use all, request or response"
        )


def _validate_traffic_percents(
    service: InferenceService, config: Mapping[str, str], differs: Differs
) -> Iterator[FieldError]:
    """Validate canaryTrafficPercent, which KServe never checks and only uses in Knative mode."""
    if not differs(Switch.VALIDATE_CANARY_PERCENT):
        return
    for name, component in implementations.list_components(service):
        percent = component.canaryTrafficPercent
        if percent is None:
            continue
        path = f"spec.{name}.canaryTrafficPercent"
        if _resolve_mode(service, config) == "Standard":
            yield FieldError(
                f"{path} has no effect in Standard deployment mode: "
                "this mode uses spec.canary instead",
                path,
                "remove it and describe the canary in spec.canary",
                Switch.VALIDATE_CANARY_PERCENT,
            )
        elif not 0 <= percent <= 100:
            yield FieldError(
                f"{path} must be between 0 and 100, got {percent}",
                path,
                "use an integer from 0 to 100",
                Switch.VALIDATE_CANARY_PERCENT,
            )


def _resolve_mode(service: InferenceService, config: Mapping[str, str]) -> str:
    status = {modes.STATUS_FIELD: service.status and service.status.deploymentMode}
    obj = {"metadata": {"annotations": service.metadata.annotations}, "status": status}
    return mode_resolution.resolve(obj, config.get)
