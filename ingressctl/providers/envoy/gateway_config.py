"""Combine the gateway's flags with its settings in ConfigMaps."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from ingressctl.api.kserve import configmaps
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SECRET
from ingressctl.core.settings import Settings
from ingressctl.core.world import Reads, World
from ingressctl.providers.envoy.options import GatewayOptions

KSERVE_CONFIG = "inferenceservice-config"


class GatewayConfig:
    """The gateway's options. An invalid ConfigMap leaves its last valid settings active."""

    def __init__(self, flags: GatewayOptions, settings: Settings) -> None:
        self._flags = flags
        self._settings = settings
        self._certificates: tuple[Ref, ...] = ()

    def depends_on(self, ref: Ref) -> bool:
        """Return whether a change to this object can change the options."""
        return ref == Ref("", "ConfigMap", self._settings.config_namespace, KSERVE_CONFIG)

    def load(self, world: World) -> GatewayOptions:
        """Return the current options. Reconcilers report the errors in a ConfigMap."""
        reads = Reads(world, self._settings, providers={})
        with suppress(configmaps.ConfigError):
            self._certificates = _read_certificates(reads)
        return replace(self._flags, certificates=self._certificates)


def _read_certificates(reads: Reads) -> tuple[Ref, ...]:
    text = reads.config(reads.settings.config_namespace, KSERVE_CONFIG, "ingress")
    listed = configmaps.parse_ingress(text, gateway_optional=True).gatewayCertificates
    return tuple(Ref(*SECRET, *item.split("/")) for item in listed)
