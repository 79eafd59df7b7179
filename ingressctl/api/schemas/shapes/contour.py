"""The shape of Contour's HTTPProxy."""

from ingressctl.api.schemas.shapes.gateway_api import HeaderModifier
from ingressctl.api.schemas.shapes.istio import StringMatch
from ingressctl.api.schemas.shapes.kubernetes import (
    Condition,
    JsonObject,
    Number,
    ObjectShape,
    Shape,
    Text,
)


class ProxyValueCondition(StringMatch):
    name: Text = None
    suffix: Text = None
    contains: Text = None
    notcontains: Text = None
    notexact: Text = None


class ProxyCondition(StringMatch):
    header: ProxyValueCondition | None = None
    queryParameter: ProxyValueCondition | None = None


class ProxyService(Shape):
    name: Text = None
    port: Number = None
    weight: Number = None
    requestHeadersPolicy: HeaderModifier | None = None


class ProxyRedirect(Shape):
    scheme: Text = None
    hostname: Text = None
    port: Number = None
    statusCode: Number = None
    path: Text = None
    prefix: Text = None


class ProxyPathRewrite(Shape):
    replacePrefix: list[dict[str, str]] | None = None


class ProxyRetries(Shape):
    count: Number = None


class ProxyDirectResponse(Shape):
    statusCode: Number = None


class ProxyRoute(Shape):
    conditions: list[ProxyCondition] | None = None
    services: list[ProxyService] | None = None
    requestHeadersPolicy: HeaderModifier | None = None
    requestRedirectPolicy: ProxyRedirect | None = None
    directResponsePolicy: ProxyDirectResponse | None = None
    pathRewritePolicy: ProxyPathRewrite | None = None
    retryPolicy: ProxyRetries | None = None
    timeoutPolicy: dict[str, str] | None = None


class ProxyInclude(Shape):
    name: Text = None
    namespace: Text = None
    conditions: list[ProxyCondition] | None = None


class ProxyCors(Shape):
    allowOrigin: list[str] | None = None


class ProxyHost(Shape):
    fqdn: Text = None
    tls: JsonObject | None = None
    corsPolicy: ProxyCors | None = None


class HTTPProxySpec(Shape):
    ingressClassName: Text = None
    virtualhost: ProxyHost | None = None
    includes: list[ProxyInclude] | None = None
    routes: list[ProxyRoute] | None = None


class ProxyStatusCondition(Condition):
    errors: list[JsonObject] | None = None


class HTTPProxyStatus(Shape):
    conditions: list[ProxyStatusCondition] | None = None


class HTTPProxy(ObjectShape):
    spec: HTTPProxySpec | None = None
    status: HTTPProxyStatus | None = None
