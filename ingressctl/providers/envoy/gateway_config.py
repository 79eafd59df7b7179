"""Combine the gateway's flags with its settings in ConfigMaps."""

from contextlib import suppress

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import CONFIG_MAP, SECRET
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.extensions.kingress.adapter import read_config
from ingressctl.providers.envoy.knative import config, gateways, trust
from ingressctl.providers.envoy.last_valid import LastValid
from ingressctl.providers.envoy.options import Authorization, GatewayOptions

_DENY_ALL = Authorization(is_grpc=False)
"""Has no address, so every check fails."""


class GatewayConfig:
    """The gateway's options. An invalid ConfigMap leaves its last valid settings active.

    Knative's ConfigMaps apply only if Kourier's ingress class is enabled.
    """

    def __init__(self, flags: GatewayOptions, settings: Settings) -> None:
        self._flags = flags
        self._settings = settings
        classes = settings.ingress_classes
        self._serves_knative = classes is None or gateways.INGRESS_CLASS in classes
        self._certificates: tuple[Ref, ...] = ()
        self._has_model_host = False
        self._kourier: config.Data = {}
        self._trust_bundle = b""

    def restore(self, state: LastValid) -> None:
        """Start from the last valid settings of another process."""
        self._trust_bundle = state.trust_bundle.encode()
        with suppress(configmaps.ConfigError):
            config.apply(self._flags, state.kourier, self._settings.knative_namespace)
            self._kourier = state.kourier

    @property
    def last_valid(self) -> LastValid:
        """The settings that stay active if their source becomes invalid."""
        kourier = {key: value for key, value in self._kourier.items() if key != "_example"}
        return LastValid(kourier, self._trust_bundle.decode())

    def depends_on(self, ref: Ref) -> bool:
        """Return whether a change to this object can change the options."""
        settings = self._settings
        if ref[:3] == (*CONFIG_MAP, settings.knative_namespace) and self._serves_knative:
            return True
        return ref in (
            Ref(*CONFIG_MAP, settings.config_namespace, configmaps.NAME),
            Ref(*SECRET, settings.knative_namespace, trust.SECRET_NAME),
        )

    def load(self, snapshot: Snapshot) -> GatewayOptions:
        """Return the current options. Reconcilers report the errors in a ConfigMap."""
        reader = Reader(snapshot, self._settings, providers={})
        with suppress(configmaps.ConfigError):
            text = reader.config(self._settings.config_namespace, configmaps.NAME, "ingress")
            ingress = configmaps.parse_ingress(text, gateway_optional=True)
            listed = ingress.gatewayCertificates
            self._certificates = tuple(Ref(*SECRET, *item.split("/")) for item in listed)
            self._has_model_host = bool(ingress.modelHost)
        options = replace(
            self._flags, certificates=self._certificates, has_model_host=self._has_model_host
        )
        if not self._serves_knative:
            return options
        self._trust_bundle = trust.read_bundle(reader) or self._trust_bundle
        options = replace(options, trust_bundle=self._trust_bundle)
        return self._apply_kourier(options, read_config(config.NAME, reader))

    def _apply_kourier(self, options: GatewayOptions, data: config.Data) -> GatewayOptions:
        namespace = self._settings.knative_namespace
        with suppress(configmaps.ConfigError):
            options, self._kourier = config.apply(options, data, namespace), data
            return options
        options = config.apply(options, self._kourier, namespace)
        if data.get(config.AUTHZ_HOST) and not self._kourier:
            # A typo must not remove the authorization of routes that Envoy kept over a restart.
            return replace(options, authorization=_DENY_ALL)
        return options
