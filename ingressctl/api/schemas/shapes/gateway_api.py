"""The shapes of the Gateway API's kinds."""

import msgspec

from ingressctl.api.schemas.shapes.kubernetes import (
    Condition,
    JsonObject,
    Number,
    ObjectShape,
    Selector,
    Shape,
    Text,
)


class PathMatch(Shape):
    type: Text = None
    value: Text = None


class NameValue(Shape):
    name: Text = None
    value: Text = None
    type: Text = None


class RouteMatch(Shape):
    path: PathMatch | None = None
    headers: list[NameValue] | None = None
    queryParams: list[NameValue] | None = None
    method: Text = None


class HeaderModifier(Shape):
    set: list[NameValue] | None = None
    add: list[NameValue] | None = None
    remove: list[str] | None = None


class RewrittenPath(Shape):
    type: Text = None
    replacePrefixMatch: Text = None
    replaceFullPath: Text = None


class UrlRewrite(Shape):
    hostname: Text = None
    path: RewrittenPath | None = None


class RequestRedirect(Shape):
    scheme: Text = None
    hostname: Text = None
    port: Number = None
    statusCode: Number = None
    path: RewrittenPath | None = None


class CorsFilter(Shape):
    allowOrigins: list[str] | None = None


class RouteFilter(Shape):
    type: Text = None
    requestHeaderModifier: HeaderModifier | None = None
    responseHeaderModifier: HeaderModifier | None = None
    requestMirror: RequestMirror | None = None
    urlRewrite: UrlRewrite | None = None
    requestRedirect: RequestRedirect | None = None
    cors: CorsFilter | None = None
    extensionRef: JsonObject | None = None


class Fraction(Shape):
    numerator: Number = None
    denominator: Number = None


class RequestMirror(Shape):
    backendRef: BackendRef | None = None
    percent: Number = None
    fraction: Fraction | None = None


class Peer(Shape):
    """A reference to an object, or in a ReferenceGrant to several."""

    group: Text = None
    kind: Text = None
    name: Text = None
    namespace: Text = None


class BackendRef(Peer):
    port: Number = None
    weight: Number = None
    filters: list[RouteFilter] | None = None


class Timeouts(Shape):
    request: Text = None
    backendRequest: Text = None


class GRPCMethod(Shape):
    type: Text = None
    service: Text = None
    method: Text = None


class GRPCMatch(Shape):
    method: GRPCMethod | None = None
    headers: list[NameValue] | None = None


class Retry(Shape):
    attempts: Number = None


class GRPCRule(Shape):
    name: Text = None
    matches: list[GRPCMatch] | None = None
    filters: list[RouteFilter] | None = None
    backendRefs: list[BackendRef] | None = None
    timeouts: Timeouts | None = None
    retry: Retry | None = None


class GRPCRouteSpec(Shape):
    parentRefs: list[ParentRef] | None = None
    hostnames: list[str] | None = None
    rules: list[GRPCRule] | None = None


class GRPCRoute(ObjectShape):
    spec: GRPCRouteSpec | None = None
    status: HTTPRouteStatus | None = None


class RouteRule(Shape):
    name: Text = None
    matches: list[RouteMatch] | None = None
    filters: list[RouteFilter] | None = None
    backendRefs: list[BackendRef] | None = None
    timeouts: Timeouts | None = None
    retry: Retry | None = None


class ParentRef(Peer):
    sectionName: Text = None
    port: Number = None


class HTTPRouteSpec(Shape):
    parentRefs: list[ParentRef] | None = None
    hostnames: list[str] | None = None
    rules: list[RouteRule] | None = None


class RouteParentStatus(Shape):
    parentRef: ParentRef | None = None
    controllerName: Text = None
    conditions: list[Condition] | None = None


class HTTPRouteStatus(Shape):
    parents: list[RouteParentStatus] | None = None


class HTTPRoute(ObjectShape):
    spec: HTTPRouteSpec | None = None
    status: HTTPRouteStatus | None = None


class RouteKind(Shape):
    group: Text = None
    kind: Text = None


class RouteNamespaces(Shape):
    selector: Selector | None = None
    from_: Text = msgspec.field(default=None, name="from")


class AllowedRoutes(Shape):
    namespaces: RouteNamespaces | None = None
    kinds: list[RouteKind] | None = None


class Listener(Shape):
    name: Text = None
    port: Number = None
    protocol: Text = None
    hostname: Text = None
    allowedRoutes: AllowedRoutes | None = None
    tls: JsonObject | None = None


class GatewaySpec(Shape):
    gatewayClassName: Text = None
    listeners: list[Listener] | None = None
    allowedListeners: AllowedRoutes | None = None


class ListenerSetSpec(Shape):
    parentRef: ParentRef | None = None
    listeners: list[Listener] | None = None


class ListenerSet(ObjectShape):
    spec: ListenerSetSpec | None = None


class GatewayStatus(Shape):
    addresses: list[JsonObject] | None = None
    conditions: list[Condition] | None = None


class Gateway(ObjectShape):
    spec: GatewaySpec | None = None
    status: GatewayStatus | None = None


class ReferenceGrantSpec(Shape):
    from_: list[Peer] | None = msgspec.field(default=None, name="from")
    to: list[Peer] | None = None


class ReferenceGrant(ObjectShape):
    spec: ReferenceGrantSpec | None = None


class GatewayClassSpec(Shape):
    controllerName: Text = None


class GatewayClass(ObjectShape):
    spec: GatewayClassSpec | None = None
    status: JsonObject | None = None
