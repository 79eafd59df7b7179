"""Run knative-validation. A refusal must have upstream's message and name the same field."""

import re
from dataclasses import replace

import orjson
import pytest

from ingressctl.api.knative import autoscaler_config, serving_config
from ingressctl.api.knative.admission import defaulting, networking, validation
from ingressctl.api.knative.admission.fields import Node
from ingressctl.cluster.webhook import messages
from tests.cases import comparison
from tests.cases.knative.case import Case
from tests.webhook.harness import build_review

SKIPPED: dict[str, str] = {}
ZERO_INITIAL_SCALE_CASE = "revisiontemplatespec-valid-initial-scale-when-cluster-allows-zero"
"""Upstream sets the flag in code, so the input equals that of the case that is refused."""
INTERNAL_KINDS = {
    "Ingress": networking.validate_ingress,
    "ServerlessService": networking.validate_serverless_service,
}
MATCH_LIMIT = 200
"""A `match` of this length was cut before its field path."""
TEMPLATE = {"spec": {"containers": [{"image": "app"}]}}


def evaluate(case: Case) -> list[str]:
    context = case.get_spec("ValidationContext")
    if context.get("inStatus"):
        pytest.skip("left out: no webhook calls upstream's helper for targets in status.traffic")
    obj, prefix = _embed(case)
    if obj["kind"] in INTERNAL_KINDS:
        return _judge(case, INTERNAL_KINDS[obj["kind"]](Node(obj)), prefix)
    old, config = _get_baseline(case, obj), _load_config(case)
    if case.expected:
        return _check_defaults(case, obj, old, config)
    if context.get("inStatusUpdate") and not _is_reviewed(obj, old, "status"):
        return _judge(case, (), prefix)
    return _judge(case, validation.validate(obj, old=old, config=config), prefix)


def _get_baseline(case: Case, obj):
    """Some upstream tests mark an update with a placeholder instead of an object."""
    baseline = case.get_spec("Baseline")
    if baseline and isinstance(baseline, dict):
        return baseline
    return obj if baseline or case.get_spec("ValidationContext").get("inUpdate") else None


def _is_reviewed(obj, old, subresource: str) -> bool:
    body = orjson.dumps(build_review(obj, old, subResource=subresource))
    return messages.decode_request(body)[1] is not None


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


def _judge(case: Case, refusals, prefix: str) -> list[str]:
    errors = [(item.path, item.message) for item in refusals]
    if case.error is None:
        return [f"unexpected error: {message}: {path}" for path, message in errors]
    match = case.error["match"]
    text, _, paths = match.rpartition(": ")
    if len(match) == MATCH_LIMIT or not text:
        text, paths = match, ""
    found = [_flatten(path) for path, message in errors if text in message]
    wanted = [_flatten(prefix + path.partition("=")[0]) for path in paths.split(", ")]
    if all(any(_is_same_field(item, other) for item in found) for other in wanted):
        return []
    return [f"errors are {errors}, expected {match!r}"]


def _flatten(path: str) -> str:
    return re.sub(r'\.?\["?(.*?)"?\]', r".\1", path).strip(". ")


def _is_same_field(found: str, wanted: str) -> bool:
    """Accept a more precise path, and the parent for an error about several of its fields."""
    return not wanted or f"{found}.".startswith(f"{wanted}.") or found == wanted.rpartition(".")[0]
