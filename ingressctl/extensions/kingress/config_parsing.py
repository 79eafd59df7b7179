"""Parse values in the ConfigMaps of Knative's adapters. Errors name the ConfigMap and the field."""

import msgspec
import yaml

from ingressctl.api import dns
from ingressctl.api.formats.messages import msgspec_errors
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Kind, Ref


def parse_yaml[T](text: str, shape: type[T], field: str) -> T:
    """Return a YAML value as `shape`. `field` is ``CONFIGMAP: KEY``. Raises ConfigError."""
    try:
        return msgspec.convert(yaml.load(text, yaml.CSafeLoader), shape)
    except (yaml.YAMLError, ValueError, RecursionError) as error:
        path, problem = msgspec_errors.split(error, field)
        line = " ".join(problem.replace("`", "").split())
        raise ConfigError(f"{path}: {line}") from None


def parse_reference(text: str, kind: Kind, field: str) -> Ref:
    """Return the object that ``namespace/name`` refers to. Raises ConfigError."""
    namespace, _, name = text.partition("/")
    if dns.label_fault(namespace) or dns.subdomain_fault(name):
        raise ConfigError(f"{field}: {text[:100]!r} must name a {kind[1]} as <namespace>/<name>")
    return Ref(*kind, namespace, name)
