"""The remedies that name a field or setting which only some controllers read.

Each declares what it needs, and `offer` leaves it out elsewhere. A remedy that works wherever its
finding can occur needs no entry here.
"""

from collections.abc import Callable

from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import Record, replace
from ingressctl.api.switches import Switch
from ingressctl.core.controllers.controller import Controller


class Remedy(Record):
    """A suggested fix, and the condition under which it has an effect."""

    text: str
    works_with: Callable[[Controller], bool]

    def fill(self, **values: object) -> Remedy:
        """Return the remedy with values in place of its placeholders."""
        return replace(self, text=self.text.format(**values))


def offer(controller: Controller, *alternatives: Remedy | str, otherwise: str = "") -> str:
    """Join the alternatives that work with a controller. A plain string works with every one."""
    texts = [
        alternative if isinstance(alternative, str) else alternative.text
        for alternative in alternatives
        if isinstance(alternative, str) or alternative.works_with(controller)
    ]
    return ", or ".join(texts) or otherwise


def _require(feature: Feature) -> Callable[[Controller], bool]:
    return lambda controller: controller.has(feature)


def _has_canaries(controller: Controller) -> bool:
    return controller.has(Feature.CANARY_FIELDS) and controller.has(Feature.CANARY_WEIGHTS)


def _lacks_only_canary_weights(controller: Controller) -> bool:
    return controller.has(Feature.CANARY_FIELDS) and not controller.has(Feature.CANARY_WEIGHTS)


def _lacks_only_canary_fields(controller: Controller) -> bool:
    return controller.has(Feature.CANARY_WEIGHTS) and not controller.has(Feature.CANARY_FIELDS)


def _has_extensions(controller: Controller) -> bool:
    return controller.routes.reads_extensions


def _has_providers(controller: Controller) -> bool:
    return controller.routes.has_providers


# Canaries in Standard mode.

USE_CANARY = Remedy("use spec.canary in Standard mode", _has_canaries)
INSTALL_FOR_CANARY = Remedy(
    "install ingressctl beside KServe and use spec.canary in Standard mode",
    _lacks_only_canary_weights,
)
UPGRADE_FOR_CANARY = Remedy(
    f"upgrade KServe to {Feature.CANARY_FIELDS.since} and use spec.canary in Standard mode",
    _lacks_only_canary_fields,
)
WAYS_TO_CANARY = (USE_CANARY, INSTALL_FOR_CANARY, UPGRADE_FOR_CANARY)
"""At most one of these applies to a controller."""
MOVE_PORT_TO_CANARY = Remedy(
    "move the traffic to a canary with the new port and promote it by name", _has_canaries
)

# A network layer other than Istio.

WAYS_TO_LEAVE_ROUTES_TO_KNATIVE = (
    Remedy(
        "set ingress.disableIstioVirtualHost to true in inferenceservice-config and call the "
        "components' hosts",
        lambda controller: not controller.overrides_disabled_routing,
    ),
    Remedy(
        "install ingressctl with values/rollouts.yaml, which writes no routes, and call the "
        "components' hosts",
        lambda controller: controller.overrides_disabled_routing,
    ),
)

# Settings of later releases of KServe.

ENABLE_GATEWAY_API = Remedy(
    "set enableGatewayApi to true in the ingress key of inferenceservice-config, "
    "with kserveIngressGateway naming a Gateway that admits the routes",
    _require(Feature.GATEWAY_API),
)
GET_HTTP_ROUTES = Remedy("for HTTPRoutes, set {settings}", _require(Feature.GATEWAY_API))
DISABLE_ROUTE_TIMEOUT = Remedy(
    "set ingress.disableHTTPRouteTimeout to true in inferenceservice-config",
    _require(Feature.OPTIONAL_ROUTE_TIMEOUT),
)

# Settings that only ingressctl's controller reads.

NAME_IMPLEMENTATION = Remedy(
    "set ingress.gatewayImplementation to {name} in inferenceservice-config", _has_extensions
)
SET_PATH_HOSTS = Remedy(
    "set the hosts for path-based routing in ingress.pathTemplateHosts", _has_extensions
)
REDIRECT_TO_HTTPS = Remedy(
    "set ingress.httpsRedirect to true in inferenceservice-config", _has_extensions
)
REQUIRE_CREDENTIALS = Remedy(
    "add ingressctl.dev/api-keys or ingressctl.dev/jwt to the graph", _has_extensions
)
GET_VIRTUAL_SERVICE = Remedy(
    'for a VirtualService, set provider to {"Standard": "istio"} in the ingress key of '
    "inferenceservice-config",
    _has_providers,
)
TURN_ON_SWITCH = Remedy("add +{name} to --compat", _has_providers)
WAYS_TO_PATH_ROUTES = (
    Remedy(
        f"upgrade KServe to {Feature.PATH_ROUTE.since}, or install ingressctl beside it",
        lambda controller: not controller.has(Feature.PATH_ROUTE),
    ),
    TURN_ON_SWITCH.fill(name=Switch.PATH_PREFIX_ROUTING.label),
    "remove ingress.pathTemplate from inferenceservice-config and call each service's own host",
)
