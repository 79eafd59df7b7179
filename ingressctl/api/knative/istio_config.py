"""Parse config-istio, which lists the Istio Gateways that serve KIngresses.

Gateways are listed either in the YAML keys `external-gateways` and `local-gateways`, or in legacy
keys such as ``gateway.NAMESPACE.NAME``, whose value is the host of the gateway's Service.
"""

from collections.abc import Mapping
from dataclasses import dataclass

import msgspec
import yaml

from ingressctl.api import dns, service_hosts
from ingressctl.api.formats.selectors import LabelSelector, Selector
from ingressctl.api.records import Record
from ingressctl.api.refs import Ref

NAME = "config-istio"

_ISTIO_NAMESPACE = "istio-system"


class ConfiguredGateway(Record):
    """A Gateway (``namespace/name``) and the host of the Service in front of its pods."""

    name: str
    host: str
    selector: Selector | None = None
    """The KIngresses that it serves. Without a selector, it serves those that no other selects."""

    @property
    def service(self) -> Ref:
        """The Service that `host` names."""
        return service_hosts.parse(self.host)


class IstioConfig(Record):
    """The public and the cluster-local gateways."""

    external: tuple[ConfiguredGateway, ...]
    local: tuple[ConfiguredGateway, ...]
    problems: tuple[str, ...] = ()
    """Why net-istio would reject the ConfigMap. The gateways are then those that are legible."""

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


def parse(data: Mapping[str, str], namespace: str, cluster_domain: str) -> IstioConfig:
    """Parse the ConfigMap's data. `namespace` is Knative's, where Gateways are by default."""
    return _Parser(data, namespace, cluster_domain).parse()


class _Parser:
    """Collects the problems of one ConfigMap while it reads as much as it can."""

    def __init__(self, data: Mapping[str, str], namespace: str, cluster_domain: str) -> None:
        self._data, self._namespace, self._cluster_domain = data, namespace, cluster_domain
        self._problems: list[str] = []

    def parse(self) -> IstioConfig:
        lists = [key for key in (_EXTERNAL.key, _LOCAL.key) if self._data.get(key, "").strip()]
        legacy = [*self._list_legacy_keys(_EXTERNAL), *self._list_legacy_keys(_LOCAL)]
        if lists and legacy:
            self._report(legacy[0], f"cannot be combined with {lists[0]}; use only the list format")
        external, local = self._parse_section(_EXTERNAL), self._parse_section(_LOCAL)
        return IstioConfig(external, local, tuple(self._problems))

    def _parse_section(self, section: _Section) -> tuple[ConfiguredGateway, ...]:
        text = self._data.get(section.key, "").strip()
        listed = enumerate(self._parse_list(section.key, text) if text else ())
        entries = {f"{section.key}[{index}]": entry for index, entry in listed}
        entries |= {key: self._parse_legacy(key) for key in self._list_legacy_keys(section)}
        if text or entries:
            return tuple(self._build_gateway(key, entry) for key, entry in entries.items())
        host = f"{section.default_service}.{_ISTIO_NAMESPACE}.svc.{self._cluster_domain}"
        return (ConfiguredGateway(f"{self._namespace}/{section.default_gateway}", host),)

    def _parse_list(self, key: str, text: str) -> list[_Entry]:
        try:
            items = yaml.load(text, yaml.CSafeLoader) or []
        except yaml.YAMLError:
            self._report(key, "is not valid YAML")
            return []
        try:
            entries = msgspec.convert(items, list[_Entry])
        except msgspec.ValidationError as error:
            problem = str(error).replace("`", "").replace("$", key)
            self._report(key, f"must list a name, namespace and service each: {problem}")
            return _list_legible_defaults(items)
        defaults = sum(entry.label_selector is None for entry in entries)
        if entries and defaults != 1:
            self._report(key, f"needs exactly one gateway without a labelSelector, not {defaults}")
        return entries

    def _list_legacy_keys(self, section: _Section) -> list[str]:
        prefix = section.legacy_prefix
        return sorted(key for key in self._data if key.startswith(prefix) and key != prefix)

    def _parse_legacy(self, key: str) -> _Entry:
        first, dot, rest = key.partition(".")[2].partition(".")
        namespace, name = (first, rest) if dot else (self._namespace, first)
        return _Entry(namespace, name, self._data[key])

    def _build_gateway(self, key: str, entry: _Entry) -> ConfiguredGateway:
        if not (entry.namespace and entry.name):
            self._report(key, "needs the namespace and name of a Gateway")
        if problem := dns.fqdn_fault(entry.service.lower()):
            example = "NAME.NAMESPACE.svc.cluster.local"
            self._report(key, f"needs a service such as {example}: {problem}")
        selector = entry.label_selector.compile() if entry.label_selector else None
        host = dns.move_to_cluster_domain(entry.service, self._cluster_domain)
        return ConfiguredGateway(f"{entry.namespace}/{entry.name}", host, selector)

    def _report(self, key: str, problem: str) -> None:
        self._problems.append(f"{NAME}: {key} {problem}")


def _list_legible_defaults(items: object) -> list[_Entry]:
    """Return the gateways without a selector in a list that has the wrong shape."""
    return [
        _Entry(str(item.get("namespace")), str(item.get("name")), str(item.get("service") or ""))
        for item in (items if isinstance(items, list) else ())
        if isinstance(item, dict) and not item.get("labelSelector")
    ]


def _select(
    gateways: tuple[ConfiguredGateway, ...], labels: Mapping[str, str]
) -> tuple[ConfiguredGateway, ...]:
    matching = tuple(item for item in gateways if item.selector and item.selector.selects(labels))
    return matching or tuple(item for item in gateways if item.selector is None)
