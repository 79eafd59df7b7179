"""The check context, extended with InferenceServices and KServe's ingress configuration."""

from collections.abc import Iterator, Mapping

from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import KIND, FieldTypeError, InferenceService
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.provider import RouteApi
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.checks import CheckContext, ResultView, SimulationView
from ingressctl.core.source.installation import Installation
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.inferenceservice import views


class KServeContext(CheckContext):
    """The input of the KServe checks. `services` omits malformed objects."""

    def __init__(
        self,
        simulation: SimulationView,
        base: Snapshot,
        settings: Settings,
        reader: Reader,
        services: tuple[InferenceService, ...],
        steps: Mapping[Ref, ResultView],
        ingress: configmaps.IngressConfig,
        owners: Mapping[Ref, Ref],
        installation: Installation | None = None,
    ) -> None:
        super().__init__(simulation, base, settings, reader, steps, owners, installation)
        self.services = services
        self.ingress = ingress

    @property
    def config_ref(self) -> Ref:
        """The ConfigMap inferenceservice-config."""
        return Ref(*CONFIG_MAP, self.settings.config_namespace, configuration.NAME)

    def find_desired(self, owner: Ref, ref: Ref) -> Raw | None:
        """Return one of the children that an owner's reconcile has declared, or None."""
        result = self.steps.get(owner)
        children = result.outcome.children if result else ()
        return next((child.body for child in children if child.ref == ref), None)

    def get_mode(self, service: InferenceService) -> str:
        """Return the resolved deployment mode, or "" if it could not be resolved."""
        result = self.steps.get(service.ref)
        status = (result.outcome.status if result else None) or service.status
        return modes.read_recorded(status)

    def get_provider(self, service: InferenceService) -> str:
        """Return the name of the provider that routes the service, or ""."""
        result = self.steps.get(service.ref)
        return result.outcome.provider if result else ""

    def get_route_api(self, service: InferenceService) -> RouteApi:
        """Return the API in which the service's routes are written, or ""."""
        return find_traits(self.get_provider(service), self.reader).route_api


def extend_context(context: CheckContext) -> KServeContext:
    """Add the data that the KServe checks share."""
    return KServeContext(
        context.simulation,
        context.base,
        context.settings,
        context.reader,
        tuple(_list_services(context)),
        context.steps,
        _load_ingress_config(context.reader),
        context.owners,
        context.installation,
    )


def _list_services(context: CheckContext) -> Iterator[InferenceService]:
    for obj in context.snapshot.list(KIND):
        try:
            yield views.read(obj, context.reader)
        except FieldTypeError:
            continue


def _load_ingress_config(reader: Reader) -> configmaps.IngressConfig:
    """Return the ingress config, or the defaults if it is invalid (reported separately)."""
    try:
        return configuration.load_ingress(reader)
    except configmaps.ConfigError:
        return configmaps.parse_ingress(None, gateway_optional=True)
