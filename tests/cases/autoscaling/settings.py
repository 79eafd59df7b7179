"""Cases about config-autoscaler, the annotations and the settings derived from both."""

import re
from dataclasses import asdict, replace

from ingressctl.api.knative import (
    autoscaler_config,
    autoscaling,
    autoscaling_admission,
    serving_config,
)
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.core.results.scaling import Decision
from ingressctl.extensions.autoscaling import decision, spec

SPEC_FIELDS = {
    "scaling_metric": "metric",
    "target_value": "target",
    "total_value": "capacity",
    "target_burst_capacity": "target_burst_capacity",
    "panic_threshold": "panic_threshold",
    "max_scale_up_rate": "max_scale_up_rate",
    "max_scale_down_rate": "max_scale_down_rate",
    "stable_window_s": "stable_window",
    "panic_window_s": "panic_window",
    "scale_down_delay_s": "scale_down_delay",
    "initial_scale": "initial_scale",
    "activation_scale": "activation_scale",
    "reachable": "is_reachable",
}
"""The fields of ScalingSpec, by their names in the cases."""


def load_config(config):
    """Some cases set a max-scale-limit that the rest of their ConfigMap would violate."""
    data = dict(config.get("config-autoscaler") or {})
    limit = int(data.pop("max-scale-limit", 0))
    return replace(autoscaler_config.parse(data), max_scale_limit=limit)


def load_spec(config):
    revision = config.get("pa", config)
    result = spec.resolve(
        autoscaling.Annotations(revision.get("annotations") or {}),
        load_config(config),
        container_concurrency=revision.get("container_concurrency", 0),
    )
    return replace(result, is_reachable=revision.get("reachability") != "Unreachable")


def run_annotations(case):
    config = case["config"]
    violations = autoscaling.validate(config["annotations"] or {}, load_config(config))
    errors = [describe_error(item.message, paths=list(item.keys)) for item in violations]
    return describe_verdict(case, errors)


def describe_verdict(case, errors):
    order = [error["message"] for error in case["expect"].get("errors", ())]
    errors.sort(key=lambda item: order.index(item["message"]) if item["message"] in order else -1)
    return {"valid": not errors, "errors": errors}


def run_validation(case):
    root, config = Node(case["config"]["object"]), load_config(case["config"])
    if case["kind"] == "metric":
        refusals = autoscaling_admission.validate_metric(root, config)
    else:
        defaults = serving_config.parse_defaults({})
        refusals = autoscaling_admission.validate_pod_autoscaler(root, config, defaults)
    paths = {}
    for refusal in refusals:  # Knative merges equal messages, and names fields only in the paths
        message = re.sub(r"(?<=field\(s\)): .*", "", refusal.message)
        paths.setdefault(message, []).append(refusal.path.replace('["', ".").replace('"]', ""))
    return describe_verdict(
        case, [describe_error(path, paths=sorted(paths[path])) for path in paths]
    )


def run_defaults(case):
    config = case["config"]
    obj = {
        "metadata": {"annotations": config["annotations"]},
        "spec": {"containerConcurrency": config["container_concurrency"]},
    }
    obj = autoscaling_admission.default_pod_autoscaler(obj, load_config(config))
    return {**obj["metadata"], "container_concurrency": obj["spec"]["containerConcurrency"]}


def describe_error(message, default="generic", **more):
    classes = {
        "invalid value": "invalid-value",
        "expected ": "out-of-bounds",
        "failed to": "parse",
        "missing field": "missing-field",
    }
    name = next((name for start, name in classes.items() if message.startswith(start)), default)
    return {"class": name, "message": message, **more}


def run_config(case):
    try:
        config = autoscaler_config.parse(case["config"]["data"])
    except ConfigError as error:
        return {"valid": False, "errors": [describe_error(str(error), "range")]}
    values = {name.replace("_", "-"): value for name, value in asdict(config).items()}
    values |= {f"{key}-s": value for key, value in values.items()}
    values["container-concurrency-target-fraction"] = config.concurrency_utilization
    values["rps-target-utilization"] = spec.RPS_UTILIZATION
    return {"valid": True, "values": values}


def run_spec(case):
    result = load_spec(case["config"])
    fields = {key: getattr(result, name) for key, name in SPEC_FIELDS.items()}
    fields["activator_capacity"] = load_config(case["config"]).activator_capacity
    return {**fields, "target": result.target, "total": result.capacity}


def run_bounds(case):
    result = replace(load_spec(case["config"]), can_scale_to_zero=True)
    idle = decision.Activity(is_initialized=True, active_for=1e6, idle_for=1e6)
    lowest = decision.apply_bounds(result, Decision(0, ""), idle)
    return {"min": lowest.replicas, "max": result.max_scale}


KINDS = {
    "annotations": run_annotations,
    "config-autoscaler": run_config,
    "decider-spec": run_spec,
    "defaults": run_defaults,
    "pod-autoscaler": run_validation,
    "metric": run_validation,
    "scale-target": run_spec,
    "initial-scale": lambda case: load_spec(case["config"]).initial_scale,
    "scale-bounds": run_bounds,
}
