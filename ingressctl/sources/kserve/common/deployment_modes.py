"""Resolve an object's deployment mode and the provider that routes it."""

from collections.abc import Iterator

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.provider_support.installed import select_provider as select_provider  # noqa: PLC0414
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common.configuration import KServeConfig
from ingressctl.sources.kserve.common.routable import RoutableObject


def resolve(service: RoutableObject, config: KServeConfig, reader: Reader) -> str:
    """Return the mode from the status, the annotation or the default, in that order.

    The status value is not validated. Every status update records the mode, so it never changes
    afterwards, except on the oldest releases of KServe.
    """
    stored = str(service.status.get("deploymentMode") or "")
    if stored and config.has_recorded_mode:
        return configmaps.LEGACY_MODES.get(stored, stored)
    annotated = get_annotated_mode(service, config)
    if annotated:
        return annotated
    if not config.default_mode and reader.is_enabled(Switch.OPTIONAL_DEPLOY_CONFIG):
        return "Knative"
    return config.default_mode


def get_annotated_mode(service: RoutableObject, config: KServeConfig) -> str:
    """Return the annotated mode, or "" if it is missing, unknown or disallowed."""
    if MODE_ANNOTATION in config.disallowed_annotations:
        return ""
    text = service.annotations.get(MODE_ANNOTATION, "")
    if _is_later_name(text, config):
        return ""
    mode = configmaps.LEGACY_MODES.get(text, text)
    return mode if mode in configmaps.MODES else ""


def _is_later_name(text: str, config: KServeConfig) -> bool:
    return text in configmaps.OLD_MODE_NAMES and not config.has_new_mode_names


def find_conflict(served: RoutableObject, mode: str, config: KServeConfig, reader: Reader) -> str:
    """Return KServe's error for a Standard-mode workload annotated with another mode, or ""."""
    if mode != "Standard" or reader.is_enabled(Switch.RESOLVE_MODE_ONCE):
        return ""
    annotated = served.annotations.get(MODE_ANNOTATION)
    if not (annotated and config.has_new_mode_names) or get_annotated_mode(served, config) == mode:
        return ""
    return f"unsupported deployment mode for workload: {annotated}"


def check_spelling(obj: Raw) -> Iterator[Finding]:
    """Report a mode annotation whose value is no deployment mode."""
    text = annotations_of(obj).get(MODE_ANNOTATION)
    if text and text not in (*configmaps.MODES, *configmaps.LEGACY_MODES):
        yield Finding.of(
            codes.UNKNOWN_DEPLOYMENT_MODE, ref_of(obj), annotation=MODE_ANNOTATION, value=text
        )


def check_mode(service: RoutableObject, config: KServeConfig) -> Iterator[Finding]:
    """Report an ignored mode annotation or a missing default mode."""
    text = service.annotations.get(MODE_ANNOTATION, "")
    if _is_later_name(text, config):
        return  # see `release_gaps`

    requested = get_annotated_mode(service, config)
    stored = str(service.status.get("deploymentMode") or "")
    current = configmaps.LEGACY_MODES.get(stored, stored)
    if text and not requested:
        yield Finding.of(
            codes.UNKNOWN_DEPLOYMENT_MODE, service.ref, annotation=MODE_ANNOTATION, value=text
        )
    elif requested and current and requested != current and config.has_recorded_mode:
        yield Finding.of(
            codes.DEPLOYMENT_MODE_CANNOT_CHANGE,
            service.ref,
            difference=Switch.RESOLVE_MODE_ONCE,
            annotation=MODE_ANNOTATION,
            asked=requested,
            kept=current,
        )
    elif not (text or config.default_mode or stored):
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
