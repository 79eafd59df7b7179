"""The fields that KServe's CRD requires of a canary, but not of the predictor.

Most manifests omit them, above all `model.name`. The API server checks the schema after the
mutating webhooks, and KServe's webhook writes an empty value for each of these fields whenever it
answers with a patch. From 0.21, it sends a patch only if its defaults change the service. They
nearly always change a new service, and rarely one that is stored with its defaults already.
"""

from collections.abc import Callable, Iterator
from typing import Any

from ingressctl.api.admission import defaulting
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.merge_patch import apply_merge_patch, build_merge_patch
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS, OPTIONAL_COMPONENTS
from ingressctl.api.refs import Raw, get_manifest, uid_of
from ingressctl.api.refusals import FieldError, take_errors

_PROBES = ("startupProbe", "livenessProbe", "readinessProbe")
_OTHER_DEFAULTS = {
    ("tracing",): ("exporter", "exporterEndpoint", "sampler", "samplerArg"),
    ("explainer", "art"): ("runtimeVersion",),
}
"""The fields of the spec that KServe's webhook sets, and `defaulting` does not."""

_Field = tuple[str, dict[str, Any], str, Any]
"""The path of a mapping, the mapping, a key that it must have, and that key's empty value."""


def list_missing(obj: Raw) -> list[str]:
    """Return the paths of the required fields that a service's canaries lack."""
    return [f"{path}.{key}" for path, _, key, _ in _iter_missing(obj)]


def complete(obj: Raw) -> Raw:
    """Return the service with an empty value in each missing field, which changes no pod."""
    if not list_missing(obj):
        return obj
    completed: Raw = defaulting.copy_json(dict(obj))
    for _, parent, key, empty in list(_iter_missing(completed)):
        parent[key] = empty
    return completed


def complete_like_kserve(obj: Raw) -> Raw:
    """Also add the optional empty values to the canaries, as a patch of KServe's webhook does.

    A deployer's dry run then equals the service that KServe stored, so it reports no drift.
    """
    if not list_missing(obj):
        return obj
    canaries = defaulting.add_zero_values(complete(obj))["spec"]["canary"]
    return {**obj, "spec": {**obj["spec"], "canary": canaries}}


def drop_empty_ports(predictor: Raw) -> Raw:
    """Return a canary's predictor without the port 0 in its probes, since it inherits that port."""
    copied: Raw = defaulting.copy_json(dict(predictor))
    for _, parent, key, _ in _iter_required("", copied):
        if key == "port" and get_mapping(parent).get(key) == 0:
            del parent[key]
    return copied


def review(
    new: Raw, old: Raw | None, default: Callable[[Raw], Raw]
) -> tuple[tuple[FieldError, ...], tuple[FieldError, ...]]:
    """Return the errors of this request, and otherwise those of applying `new` once more.

    `old` is either stored, and then `new` is the request as the API server has merged it, or the
    previous manifest. `default` applies KServe's defaults.
    """
    errors = take_errors(map(_to_error, list_missing(new)))
    if not errors or (old and uid_of(old) and list_missing(old)):  # that CRD requires nothing
        return (), ()

    def store(obj: Raw) -> Raw:
        return _add_other_defaults(default(obj))

    def is_patched(obj: Raw) -> bool:
        return store(obj) != defaulting.add_zero_values(obj)

    request = new
    if old and not uid_of(old) and get_manifest(old) != get_manifest(new):
        without_removed = apply_merge_patch(store(old), build_merge_patch(new, old))
        request = apply_merge_patch(without_removed, new)
    if not is_patched(request):
        return errors, ()
    return (), () if is_patched(apply_merge_patch(store(request), new)) else errors


def _to_error(path: str) -> FieldError:
    value = {"name": '""', "port": "PORT", "modelFormat": "{name: FORMAT}"}
    key = path.rpartition(".")[2]
    remedy = f"add {key}: {value[key]} there; KServe's CRD requires it of a canary"
    return FieldError(f"{path}: Required value", path, remedy)


def _add_other_defaults(service: Raw) -> Raw:
    """Mark the other fields that KServe's webhook sets, in place. Their values do not matter."""
    spec = get_mapping(service, "spec")
    for path, keys in _OTHER_DEFAULTS.items():
        _add_keys(get_mapping(spec, *path[:-1]).get(path[-1]), keys, "default")
    for name in OPTIONAL_COMPONENTS:  # an absent map differs from the empty one that it sets
        component = get_mapping(spec, name)
        for container in list_items(component, "containers")[:1] or [get_mapping(component, "art")]:
            _add_keys(container.get("resources"), ("requests", "limits"), {})
    return service


def _add_keys(parent: Any, keys: tuple[str, ...], value: Any) -> None:
    if isinstance(parent, dict):
        parent.update({key: value for key in keys if parent.get(key) is None})


def _iter_missing(obj: Raw) -> Iterator[_Field]:
    canaries = get_mapping(obj, "spec").get("canary")
    for index, canary in enumerate(canaries if isinstance(canaries, list) else ()):
        required = _iter_required(
            f"spec.canary[{index}].predictor", get_mapping(canary, "predictor")
        )
        for path, parent, key, empty in required:
            if isinstance(parent, dict) and parent.get(key) is None:
                yield path, parent, key, empty


def _iter_required(path: str, predictor: Raw) -> Iterator[tuple[str, Any, str, Any]]:
    containers: dict[str, Any] = {key: predictor.get(key) for key in ("model", *FRAMEWORKS)}
    for index, container in enumerate(list_items(predictor, "containers")):
        containers[f"containers[{index}]"] = container
    for key, container in containers.items():
        yield f"{path}.{key}", container, "name", ""
        for probe in _PROBES if container else ():
            for handler in ("httpGet", "tcpSocket"):
                action = get_mapping(container, probe).get(handler)
                yield f"{path}.{key}.{probe}.{handler}", action, "port", 0
    yield f"{path}.model", predictor.get("model"), "modelFormat", {"name": ""}
