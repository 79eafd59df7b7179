"""The inputs that determine every service's hosts, and the stored record of the accepted ones."""

import json
import re
from collections.abc import Mapping
from contextlib import suppress

import msgspec

from ingressctl import __version__
from ingressctl.api.formats.digests import hash_value
from ingressctl.api.formats.mappings import parse_json
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.compat.differences import Compat, UnknownSwitchError
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.values import Value
from ingressctl.reconcile.resources import cache_filter, rbac

_KNATIVE_CONFIG_MAPS = ("config-domain", "config-network")
_GATEWAY_CONFIG_MAPS = ("config-istio", "config-gateway", "config-contour")
_TENANTS_KEY = "tenants"
_DISABLE_KEYS = ("disableingresscreation", "disableistiovirtualhost")


class RoutingInputs(Value, frozen=True):
    """Configuration, flags and version. `scope` describes what the controller manages."""

    version: str
    scope: str
    provider: str
    compat: str
    ingress: str
    knative: dict[str, dict[str, str]]
    gateways: dict[str, dict[str, str]] | None = None
    """The ConfigMaps that name Knative's gateways. None in a baseline that did not record them."""

    def complete(self, current: RoutingInputs) -> RoutingInputs:
        """Return these inputs, with the current gateways if they have none recorded."""
        return replace(self, gateways=current.gateways) if self.gateways is None else self

    def with_routing_enabled(self) -> RoutingInputs:
        """Return these inputs without KServe's `disable*` keys."""
        return replace(self, ingress=_normalize(self.ingress, omit=_DISABLE_KEYS))

    def with_tenants_of(self, current: RoutingInputs) -> RoutingInputs:
        """Return these inputs with the current tenant policies, which are never held."""
        old, new = _parse_object(self.ingress), _parse_object(current.ingress)
        if old is None or new is None:
            return self
        fields = {key: value for key, value in old.items() if key.lower() != _TENANTS_KEY}
        fields |= {key: value for key, value in new.items() if key.lower() == _TENANTS_KEY}
        return replace(self, ingress=_normalize(json.dumps(fields)))

    def list_changes(self, target: RoutingInputs) -> list[str]:
        """Return the names of the settings that differ in `target`."""
        old, new = self.complete(target)._flatten(), target._flatten()
        return [name for name in {**old, **new} if old.get(name) != new.get(name)]

    def has_same_local_gateway(self, target: RoutingInputs) -> bool:
        """Return whether KServe's settings name the same local gateway in `target`."""
        return not self._has_change(target, r"ingress\[\w*localgateway")

    def has_same_ingress_class(self, target: RoutingInputs) -> bool:
        """Return whether Knative has the same default ingress class in `target`."""
        return not self._has_change(target, r"config-network\[ingress[-.]class")

    def _has_change(self, target: RoutingInputs, pattern: str) -> bool:
        return any(re.match(pattern, name.lower()) for name in self.list_changes(target))

    def list_domain_suffixes(self) -> tuple[str, ...]:
        """Return each domain that these inputs serve hosts in, with a leading dot."""
        domains = (*configmaps.find_domains(self.ingress), *self.knative.get("config-domain", ()))
        return tuple(f".{domain}" for domain in domains)

    @property
    def _knative_data(self) -> dict[str, dict[str, str]]:
        return {**self.knative, **(self.gateways or {})}

    def _flatten(self) -> dict[str, object]:
        sections = {"ingress": _parse_object(self.ingress) or {}, **self._knative_data}
        return {
            "ingressctl version": self.version,
            "scope flags": self.scope,
            "--provider": self.provider,
            "--compat": self.compat,
            **{f"{name}[{key}]": data[key] for name, data in sections.items() for key in data},
        }

    def apply_flags(self, settings: Settings) -> Settings:
        """Return `settings` with the flags of these inputs."""
        try:
            compat = Compat.parse(self.compat)
        except UnknownSwitchError:  # recorded by a newer version
            compat = settings.compat
        return replace(settings, provider=self.provider, compat=compat)

    def build_config_maps(self, snapshot: Snapshot, settings: Settings) -> dict[Ref, Raw | None]:
        """Return the ConfigMaps as they are under these inputs; None for one that is absent."""
        kserve, *knative = list_config_maps(settings)
        stored = snapshot.get(kserve) or {}
        data = {**(stored.get("data") or {}), "ingress": self.ingress}
        result: dict[Ref, Raw | None] = {kserve: {**stored, "data": data}}
        recorded = self._knative_data
        for ref in knative:
            result[ref] = {"data": recorded[ref.name]} if ref.name in recorded else None
        return result


class Baseline(Value, frozen=True):
    """The guard state that the leader persists for restarts and for other replicas.

    `revision` counts accepted changes, so that no approval can be used twice. `held` is the ID
    of the change that awaits approval. `approved_at` is the resourceVersion of the configuration
    that approved `inputs`; a rollout that is interrupted continues while that version is current.
    """

    inputs: RoutingInputs | None = None
    revision: int = 0
    held: str = ""
    approved_at: str = ""

    def compute_change_id(self, target: RoutingInputs) -> str:
        """Identify the change from this baseline to `target`."""
        return hash_value((self.revision, self.inputs, target))


def get_ref(settings: Settings) -> Ref:
    """Return the ConfigMap that has each installation's baseline."""
    return Ref("", "ConfigMap", settings.config_namespace, rbac.BASELINE)


def read_stored(snapshot: Snapshot, settings: Settings) -> dict[str, Baseline]:
    """Return the valid baselines by installation. A controller logs its own invalid one."""
    found = {}
    for installation, text in _read_data(snapshot.get(get_ref(settings)) or {}).items():
        with suppress(msgspec.DecodeError):
            found[installation] = msgspec.json.decode(text, type=Baseline)
    return found


def list_config_maps(settings: Settings) -> tuple[Ref, ...]:
    """Return the ConfigMaps that determine hosts and their gateways, KServe's first."""
    names = (*_KNATIVE_CONFIG_MAPS, *_GATEWAY_CONFIG_MAPS)
    knative = (Ref("", "ConfigMap", settings.knative_namespace, name) for name in names)
    return (cache_filter.get_config_map_ref(settings), *knative)


def read_inputs(snapshot: Snapshot, settings: Settings, scope: str) -> RoutingInputs:
    """Return the inputs that apply now."""
    kserve, *knative = list_config_maps(settings)
    stored = {ref.name: _read_data(obj) for ref in knative if (obj := snapshot.get(ref))}
    inputs = RoutingInputs(
        version=__version__,
        scope=scope,
        provider=settings.provider,
        compat=settings.compat.text,
        ingress=_normalize(_read_data(snapshot.get(kserve) or {}).get("ingress", "")),
        knative={name: stored[name] for name in _KNATIVE_CONFIG_MAPS if name in stored},
        gateways={name: stored[name] for name in _GATEWAY_CONFIG_MAPS if name in stored},
    )
    return (
        inputs.with_routing_enabled() if settings.controller.overrides_disabled_routing else inputs
    )


def _read_data(config_map: Raw) -> dict[str, str]:
    data = config_map.get("data") or {}
    return {key: str(value) for key, value in data.items() if key != "_example"}


def _normalize(text: str, omit: tuple[str, ...] = ()) -> str:
    """Make JSON independent of its formatting. KServe ignores the case of keys."""
    fields = _parse_object(text)
    if fields is None:
        return text
    kept = [(key, value) for key, value in fields.items() if key.lower() not in omit]
    return json.dumps(dict(sorted(kept, key=lambda field: field[0].lower())))


def _parse_object(text: str) -> Mapping[str, object] | None:
    fields = parse_json(text)
    return fields if isinstance(fields, dict) else None
