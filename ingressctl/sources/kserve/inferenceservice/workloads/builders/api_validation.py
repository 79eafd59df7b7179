"""Reproduce the API server's validation errors for generated objects.

KServe generates invalid objects for some inputs. These checks let KServe-compatible mode report the
same errors.
"""

import re
from collections.abc import Collection, Iterable, Iterator

from ingressctl.api.formats import quantities
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.pods import strategic_merge

_PERCENTAGE = re.compile("[0-9]+%")


def validate_service(service: Raw) -> str:
    """Return the API server's error for the Service, or "" if it is valid."""
    ports = service["spec"]["ports"]
    if len(ports) < 2:
        return ""
    errors = [
        f"spec.ports[{index}].name: Required value"
        for index, port in enumerate(ports)
        if not port.get("name")
    ]
    return _format_errors(f'Service "{service["metadata"]["name"]}"', errors)


def validate_deployment(name: str, containers: Collection[Raw], strategy: Raw) -> str:
    """Return the API server's error for the Deployment, or "" if it is valid."""
    errors = [
        *_check_duplicate_names(containers),
        *_check_requests(containers),
        *_check_probe_handlers(containers),
        *_check_percent_strings(strategy),
    ]
    return _format_errors(f'Deployment.apps "{name}"', errors)


def format_missing_triggers(name: str) -> str:
    """Return the API server's error for a ScaledObject without triggers."""
    return _format_errors(f'ScaledObject.keda.sh "{name}"', ["spec.triggers: Required value"])


def _check_duplicate_names(containers: Iterable[Raw]) -> Iterator[str]:
    seen: set[str] = set()
    for index, container in enumerate(containers):
        name = str(container.get("name") or "")
        if name in seen:
            path = f"spec.template.spec.containers[{index}].name"
            yield f'{path}: Duplicate value: "{name}"'
        seen.add(name)


def _check_requests(containers: Iterable[Raw]) -> Iterator[str]:
    for index, container in enumerate(containers):
        resources = container.get("resources") or {}
        limits = resources.get("limits") or {}
        for name, request in (resources.get("requests") or {}).items():
            amount, limit = map(quantities.parse_quantity, (request, limits.get(name)))
            if amount is not None and limit is not None and amount > limit:
                yield (
                    f"spec.template.spec.containers[{index}].resources.requests: Invalid value: "
                    f'"{quantities.canonicalize(request)}": must be less than or equal to {name} '
                    f"limit of {quantities.canonicalize(limits[name])}"
                )


def _check_probe_handlers(containers: Iterable[Raw]) -> Iterator[str]:
    for index, container in enumerate(containers):
        for probe in filter(container.get, strategic_merge.PROBES):
            handlers = [
                handler for handler in strategic_merge.HANDLERS if handler in container[probe]
            ]
            for handler in handlers[1:]:
                path = f"spec.template.spec.containers[{index}].{probe}.{handler}"
                yield f"{path}: Forbidden: may not specify more than 1 handler type"


def _check_percent_strings(strategy: Raw) -> Iterator[str]:
    rolling = strategy.get("rollingUpdate") or {}
    for field in ("maxUnavailable", "maxSurge"):
        value = rolling.get(field)
        if isinstance(value, str) and not _PERCENTAGE.fullmatch(value):
            yield (
                f'spec.strategy.rollingUpdate.{field}: Invalid value: "{value}": a valid percent '
                "string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', "
                "regex used for validation is '[0-9]+%')"
            )


def _format_errors(subject: str, errors: list[str]) -> str:
    if not errors:
        return ""
    detail = errors[0] if len(errors) == 1 else f"[{', '.join(errors)}]"
    return f"{subject} is invalid: {detail}"
