"""Resolve an object's deployment mode and the provider that routes it."""

from collections.abc import Iterator

from ingressctl.api.kserve import modes
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.provider_support.installed import select_provider as select_provider  # noqa: PLC0414
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import effective_mode
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.common.routable import RoutableObject


def resolve(service: RoutableObject, reader: Reader) -> str:
    """Return the mode of an object. Raises ConfigError for an invalid configuration."""
    configuration.load(reader)
    return effective_mode.resolve(service.raw, reader)


def find_conflict(served: RoutableObject, mode: str, reader: Reader) -> str:
    """Return KServe's error for a Standard-mode workload annotated with another mode, or ""."""
    if mode != "Standard" or reader.is_enabled(Switch.RESOLVE_MODE_ONCE):
        return ""
    annotated = served.annotations.get(MODE_ANNOTATION)
    if not (annotated and reader.settings.controller.has(Feature.NEW_MODE_NAMES)):
        return ""
    if effective_mode.read_annotated(served.raw, reader) == mode:
        return ""
    return f"unsupported deployment mode for workload: {annotated}"


def check_spelling(obj: Raw) -> Iterator[Finding]:
    """Report a mode annotation whose value is no deployment mode."""
    text = annotations_of(obj).get(MODE_ANNOTATION)
    if text and modes.normalize(text) not in modes.NAMES:
        yield Finding.of(
            codes.UNKNOWN_DEPLOYMENT_MODE, ref_of(obj), annotation=MODE_ANNOTATION, value=text
        )


def check_mode(service: RoutableObject, reader: Reader) -> Iterator[Finding]:
    """Report an ignored mode annotation or a missing default mode."""
    text, controller = service.annotations.get(MODE_ANNOTATION, ""), reader.settings.controller
    if modes.is_later_name(text, controller.lacking):
        return  # see `release_gaps`

    requested = effective_mode.read_annotated(service.raw, reader)
    current = modes.read_recorded(service.status)
    if text and not requested:
        yield Finding.of(
            codes.UNKNOWN_DEPLOYMENT_MODE, service.ref, annotation=MODE_ANNOTATION, value=text
        )
    elif requested and current and requested != current and controller.has(Feature.RECORDED_MODE):
        yield Finding.of(
            codes.DEPLOYMENT_MODE_CANNOT_CHANGE,
            service.ref,
            difference=Switch.RESOLVE_MODE_ONCE,
            annotation=MODE_ANNOTATION,
            asked=requested,
            kept=current,
        )
    elif not (text or current or configuration.load(reader).default_mode):
        yield Finding.of(
            codes.NO_DEFAULT_DEPLOYMENT_MODE, service.ref, difference=Switch.OPTIONAL_DEPLOY_CONFIG
        )


def check_provider_enabled(provider: str, reader: Reader) -> str:
    """Return an error message if the provider is not enabled, otherwise ""."""
    if provider in reader.providers:
        return ""
    known = ", ".join(sorted(reader.providers)) or "none"
    return (
        f"provider {provider} is configured but not enabled (enabled: {known}); add it to "
        "--providers, or select another with --provider, enableGatewayApi or ingress.provider"
    )
