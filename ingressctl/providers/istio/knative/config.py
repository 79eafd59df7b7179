"""Parse config-istio, which lists the Istio Gateways that serve KIngresses.

Gateways are listed either in the YAML keys `external-gateways` and `local-gateways`, or in legacy
keys such as ``gateway.NAMESPACE.NAME``, whose value is the host of the gateway's Service.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

import msgspec
import yaml

from ingressctl.api import dns
from ingressctl.api.formats.selectors import LabelSelector, Selector
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.kinds import SERVICE
from ingressctl.core.kingress.adapter import read_config
from ingressctl.core.settings import Settings
from ingressctl.core.world import Reads
from ingressctl.providers.istio.workloads import ROOT_NAMESPACE

NAME = "config-istio"


@dataclass(frozen=True, slots=True)
class ConfiguredGateway:
    """A Gateway (``namespace/name``) and the host of the Service in front of its pods."""

    name: str
    host: str
    selector: Selector | None = None
    """The KIngresses that it serves. Without a selector, it serves those that no other selects."""

    @property
    def service(self) -> Ref:
        """The Service that `host` names."""
        name, namespace, *_ = self.host.split(".")
        return Ref(*SERVICE, namespace, name)


@dataclass(frozen=True, slots=True)
class IstioConfig:
    """The public and the cluster-local gateways."""

    external: tuple[ConfiguredGateway, ...]
    local: tuple[ConfiguredGateway, ...]

    @property
    def is_mesh_only(self) -> bool:
        """Whether there is no gateway, so that only sidecars route requests."""
        return not (self.external or self.local)

    def select(self, labels: Mapping[str, str]) -> IstioConfig:
        """Return the gateways of a KIngress with these labels."""
        return IstioConfig(_select(self.external, labels), _select(self.local, labels))


@dataclass(frozen=True, slots=True)
class _Section:
    """The keys and the default for one kind of gateway."""

    key: str
    legacy_prefix: str
    default_gateway: str
    default_service: str


_EXTERNAL = _Section(
    "external-gateways", "gateway.", "knative-ingress-gateway", "istio-ingressgateway"
)
_LOCAL = _Section(
    "local-gateways", "local-gateway.", "knative-local-gateway", "knative-local-gateway"
)


class _Entry(msgspec.Struct, frozen=True, rename="camel"):
    """An item of a YAML list of gateways."""

    namespace: str
    name: str
    service: str
    label_selector: LabelSelector | None = None


def load(reads: Reads) -> IstioConfig:
    """Return the parsed ConfigMap, or the defaults if it is missing. Raises ConfigError."""
    return reads.derived(
        (NAME, reads.settings.knative_namespace, reads.settings.cluster_domain),
        lambda inner: parse(read_config(NAME, inner), inner.settings),
    )


def parse(data: Mapping[str, str], settings: Settings) -> IstioConfig:
    """Parse the ConfigMap's data. Raises ConfigError."""
    lists = [key for key in (_EXTERNAL.key, _LOCAL.key) if data.get(key, "").strip()]
    legacy = [*_list_legacy_keys(data, _EXTERNAL), *_list_legacy_keys(data, _LOCAL)]
    if lists and legacy:
        raise _invalid(legacy[0], f"cannot be combined with {lists[0]}; use only the list format")
    return IstioConfig(
        _parse_section(data, _EXTERNAL, settings), _parse_section(data, _LOCAL, settings)
    )


def _parse_section(
    data: Mapping[str, str], section: _Section, settings: Settings
) -> tuple[ConfiguredGateway, ...]:
    if text := data.get(section.key, "").strip():
        return _parse_list(section.key, text)
    namespace = settings.knative_namespace
    host = naming.internal_host(section.default_service, ROOT_NAMESPACE, settings.cluster_domain)
    default = ConfiguredGateway(f"{namespace}/{section.default_gateway}", host)
    return tuple(_parse_legacy_keys(data, section, namespace)) or (default,)


def _parse_list(key: str, text: str) -> tuple[ConfiguredGateway, ...]:
    try:
        entries = msgspec.convert(yaml.load(text, yaml.CSafeLoader) or [], list[_Entry])
    except yaml.YAMLError:
        raise _invalid(key, "is not valid YAML") from None
    except msgspec.ValidationError as error:
        problem = str(error).replace("`", "").replace("$", key)
        raise _invalid(key, f"must list a name, namespace and service each: {problem}") from None
    defaults = sum(entry.label_selector is None for entry in entries)
    if entries and defaults != 1:
        raise _invalid(key, f"needs exactly one gateway without a labelSelector, not {defaults}")
    return tuple(_build_gateway(f"{key}[{index}]", entry) for index, entry in enumerate(entries))


def _list_legacy_keys(data: Mapping[str, str], section: _Section) -> list[str]:
    prefix = section.legacy_prefix
    return sorted(key for key in data if key.startswith(prefix) and key != prefix)


def _parse_legacy_keys(
    data: Mapping[str, str], section: _Section, default_namespace: str
) -> Iterator[ConfiguredGateway]:
    for key in _list_legacy_keys(data, section):
        first, dot, rest = key.removeprefix(section.legacy_prefix).partition(".")
        namespace, name = (first, rest) if dot else (default_namespace, first)
        yield _build_gateway(key, _Entry(namespace, name, data[key]))


def _build_gateway(key: str, entry: _Entry) -> ConfiguredGateway:
    if not (entry.namespace and entry.name):
        raise _invalid(key, "needs the namespace and name of a Gateway")
    if problem := dns.fqdn_fault(entry.service.lower()):
        raise _invalid(key, f"needs a service such as NAME.NAMESPACE.svc.cluster.local: {problem}")
    selector = entry.label_selector.compile() if entry.label_selector else None
    return ConfiguredGateway(f"{entry.namespace}/{entry.name}", entry.service, selector)


def _select(
    gateways: tuple[ConfiguredGateway, ...], labels: Mapping[str, str]
) -> tuple[ConfiguredGateway, ...]:
    matching = tuple(item for item in gateways if item.selector and item.selector.selects(labels))
    return matching or tuple(item for item in gateways if item.selector is None)


def _invalid(key: str, problem: str) -> ConfigError:
    return ConfigError(f"{NAME}: {key} {problem}")
