"""Find the entries of Knative's ConfigMaps that are accepted but have no effect."""

from collections.abc import Collection, Iterator, Mapping, Sequence

import yaml

from ingressctl.api import dns
from ingressctl.api.formats.messages import spelling
from ingressctl.api.knative import (
    autoscaler_config,
    autoscaling_hints,
    deployment_config,
    gc_config,
    network_config,
    serving_config,
    upstream,
)
from ingressctl.api.knative.admission import warnings
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.kserve.config.configmaps import EXAMPLE_KEY
from ingressctl.api.refusals import FieldError

CONFIG_MAPS = tuple(
    f"config-{name}"
    for name in "autoscaler certmanager contour defaults deployment domain features gateway gc "
    "istio kourier leader-election logging network observability tracing".split()
)
"""The ConfigMaps of Knative Serving and its network layers."""

_CHECKED = (
    *(autoscaler_config.NAME, deployment_config.NAME, gc_config.NAME),
    *(serving_config.DEFAULTS, serving_config.FEATURES, "config-network"),
)
"""The ConfigMaps that have a fixed set of keys."""
_FLAG_VALUES = ("enabled", "allowed", "disabled")
_SECURE_DEFAULTS_VALUES = ("enabled", "AllowRootBounded", "disabled")
_NETWORK_CHOICES = {
    **dict.fromkeys(("external-domain-tls", "auto-tls", "autoTLS"), ("enabled", "disabled")),
    "mesh-compatibility-mode": ("auto", "enabled", "disabled"),
}
"""The keys of config-network whose invalid values Knative accepts."""
_CLASS_KEY = "pod-autoscaler-class"


def list_keys() -> Iterator[tuple[str, str]]:
    """Yield each known key with the name of its ConfigMap."""
    return ((name, key) for name in _CHECKED for key in _list_known(name))


def _list_known(name: str) -> Collection[str]:
    legacy = network_config.LEGACY_KEYS if name == "config-network" else ()
    return (*upstream.load_settings().config[name], *legacy) if name in _CHECKED else ()


def find(name: str, data: Mapping[str, str]) -> Iterator[FieldError]:
    """Yield the misspelled keys and ignored values. Other keys may belong to a newer Knative."""
    if name == "config-domain":
        yield from _check_domains(Node(dict(data), "data"))
        return
    known = _list_known(name)
    is_deployment = name == deployment_config.NAME
    node = Node(deployment_config.normalize(data) if is_deployment else dict(data), "data")
    for key, value in node.data.items():
        if key not in known:
            closest = spelling.suggest(key, known)
            if closest and not upstream.is_declared_setting(name, key):
                yield node.refuse(key, "the key is ignored", f"did you mean {closest}?")
        elif name == serving_config.FEATURES:
            values = _SECURE_DEFAULTS_VALUES if key == "secure-pod-defaults" else _FLAG_VALUES
            yield from _check_choice(node, key, values)
        elif value and (choices := _NETWORK_CHOICES.get(key)):
            yield from _check_choice(node, key, choices)
        elif key == _CLASS_KEY and (problem := warnings.describe_unknown_class(value)):
            yield node.refuse(key, problem, autoscaling_hints.suggest_class(value))


def _check_choice(node: Node, key: str, choices: Sequence[str]) -> Iterator[FieldError]:
    if (value := str(node.data[key])).lower() not in map(str.lower, choices):
        message = f"the value {value!r} is ignored, so the flag keeps its default"
        yield node.refuse(key, message, f"use {' or '.join(choices)}")


def _check_domains(node: Node) -> Iterator[FieldError]:
    """Report the entries that are no domain, or that look like a selector but match every Route."""
    for domain, text in node.data.items():
        is_name = domain != EXAMPLE_KEY and "${" not in domain
        if is_name and (problem := dns.subdomain_fault(domain.removesuffix("."))):
            message = f"this key of config-domain gives no Route a valid host: {problem}"
            yield node.refuse(domain, message, "use a domain such as example.com as the key")
        try:
            value = yaml.load(str(text or ""), yaml.CSafeLoader)
        except yaml.YAMLError:  # Knative rejects it
            continue
        if domain == EXAMPLE_KEY or not isinstance(value, dict):
            continue
        if others := [str(key) for key in value if key != "selector"]:
            effect = (
                "fewer labels must match" if value.get("selector") else "it matches every Route"
            )
            message = (
                f"config-domain ignores {others[0][:100]!r} in the entry {domain}, so {effect}"
            )
            yield node.refuse(domain, message, "indent each label below `selector:`")
