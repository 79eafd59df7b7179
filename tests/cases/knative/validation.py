"""Run knative-validation. A refusal must have upstream's message and name the same field."""

from __future__ import annotations

import re
from dataclasses import replace

from ingressctl.api.knative import autoscaler_config, ingress_validation, ingresses, serving_config
from ingressctl.api.knative.admission import defaulting, validation
from tests.cases import comparison
from tests.cases.knative.case import Case

SKIPPED = {
    "sks-.*": "not implemented: ServerlessService validation belongs with its reconciler",
    "(service|configuration)-status-update-.*": (
        "not implemented: only an in-cluster webhook sees updates of the status subresource"
    ),
    "traffictarget-.*-status": "left out: status.traffic is not validated by Knative's webhook",
}
ZERO_INITIAL_SCALE_CASE = "revisiontemplatespec-valid-initial-scale-when-cluster-allows-zero"
"""Upstream sets the flag in code, so the input lacks it."""
MATCH_LIMIT = 200
"""A `match` of this length was cut before its field path."""
TEMPLATE = {"spec": {"containers": [{"image": "app"}]}}


def evaluate(case: Case) -> list[str]:
    if case.inputs[-1]["kind"] == "Ingress":
        return _judge(case, _validate_ingress(case.inputs[-1]), "", compare_text=False)
    obj, prefix = _embed(case)
    old, config = case.get_spec("Baseline") or None, _load_config(case)
    if case.name.startswith("default-"):
        return _check_defaults(case, obj, old, config)
    refusals = validation.validate(obj, old=old, config=config)
    return _judge(case, [(one.path, one.message) for one in refusals], prefix)


def _load_config(case: Case) -> validation.Config:
    autoscaler = autoscaler_config.parse(case.get_config("config-autoscaler"))
    if case.name == ZERO_INITIAL_SCALE_CASE:
        autoscaler = replace(autoscaler, allow_zero_initial_scale=True)
    return validation.Config(
        serving_config.parse_defaults(case.get_config("config-defaults")),
        serving_config.Features(case.get_config("config-features")),
        autoscaler,
        "cluster.local",
    )


def _embed(case: Case):
    """Return a whole object for the part under test, and the path of that part."""
    obj = case.inputs[-1]
    part, meta = obj.get("spec") or {}, {"name": "parent"}
    if obj["kind"] == "RevisionSpec":
        return {"kind": "Revision", "metadata": meta, "spec": part}, "spec."
    if obj["kind"] == "RevisionTemplateSpec":
        spec = {"template": part}
        return {"kind": "Configuration", "metadata": meta, "spec": spec}, "spec.template."
    if obj["kind"] == "TrafficTarget":
        rest = {"revisionName": "rest", "percent": 100 - part.get("percent", 0)}
        whole = {"kind": "Route", "metadata": meta, "spec": {"traffic": [part, rest]}}
        return _as_service(whole) if _is_in_service(case) else whole, "spec.traffic[0]."
    return obj, ""


def _is_in_service(case: Case) -> bool:
    return case.get_spec("ValidationContext").get("defaultConfigurationName", False)


def _as_service(route):
    return {**route, "kind": "Service", "spec": {**route.get("spec", {}), "template": TEMPLATE}}


def _check_defaults(case: Case, obj, old, config: validation.Config) -> list[str]:
    defaults = config.defaults
    if old is None and not case.get_spec("ValidationContext").get("inCreate"):
        defaults = replace(defaults, enable_service_links=None)  # neither a create nor an update
    whole = _as_service(obj) if _is_in_service(case) else obj
    actual = defaulting.default(whole, old=old, defaults=defaults, features=config.features)
    if _is_in_service(case):
        actual = {**actual, "kind": "Route", "spec": {"traffic": actual["spec"]["traffic"]}}
    return comparison.diff_values(_drop_unset(actual), _drop_unset(case.expected[-1]), "object")


def _drop_unset(value):
    if isinstance(value, dict):
        items = ((key, _drop_unset(item)) for key, item in value.items())
        return {key: item for key, item in items if item not in (None, {})}
    return [_drop_unset(item) for item in value] if isinstance(value, list) else value


def _validate_ingress(obj) -> list[tuple[str, str]]:
    try:
        return list(ingress_validation.validate(ingresses.parse(obj)))
    except ingresses.IngressTypeError as error:
        return [(error.path, error.problem)]


def _judge(case: Case, errors, prefix: str, *, compare_text: bool = True) -> list[str]:
    if case.error is None:
        return [f"unexpected error: {message}: {path}" for path, message in errors]
    match = case.error["match"]
    text, _, paths = (match, "", "") if len(match) == MATCH_LIMIT else match.rpartition(": ")
    found = [_flatten(path) for path, message in errors if text in message or not compare_text]
    wanted = [_flatten(prefix + path.partition("=")[0]) for path in paths.split(", ")]
    if any(_is_same_field(one, other) for one in found for other in wanted):
        return []
    return [f"errors are {errors}, expected {case.error['match']!r}"]


def _flatten(path: str) -> str:
    return re.sub(r'\.?\["?(.*?)"?\]', r".\1", path).strip(". ")


def _is_same_field(found: str, wanted: str) -> bool:
    """Accept a more precise path, and the parent for an error about several of its fields."""
    return not wanted or f"{found}.".startswith(f"{wanted}.") or found == wanted.rpartition(".")[0]
