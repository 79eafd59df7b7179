"""The shapes of Istio's kinds."""

from typing import Any

import msgspec

from ingressctl.api.schemas.shapes.gateway_api import Peer
from ingressctl.api.schemas.shapes.kubernetes import (
    JsonObject,
    Number,
    ObjectShape,
    Selector,
    Shape,
    Text,
)


class IstioPort(Shape):
    number: Number = None
    name: Text = None
    protocol: Text = None


class IstioServer(Shape):
    port: IstioPort | None = None
    hosts: list[str] | None = None
    name: Text = None
    tls: JsonObject | None = None


class IstioGatewaySpec(Shape):
    servers: list[IstioServer] | None = None
    selector: dict[str, str] | None = None


class IstioGateway(ObjectShape):
    spec: IstioGatewaySpec | None = None


class StringMatch(Shape):
    exact: Text = None
    prefix: Text = None
    regex: Text = None


class HTTPMatch(Shape):
    name: Text = None
    uri: StringMatch | None = None
    scheme: StringMatch | None = None
    method: StringMatch | None = None
    authority: StringMatch | None = None
    headers: dict[str, StringMatch | None] | None = None
    withoutHeaders: dict[str, StringMatch | None] | None = None
    queryParams: dict[str, StringMatch | None] | None = None
    gateways: list[str] | None = None
    port: Number = None
    ignoreUriCase: bool | None = None
    sourceLabels: dict[str, str] | None = None
    sourceNamespace: Text = None


class HeaderOperations(Shape):
    set: dict[str, str] | None = None
    add: dict[str, str] | None = None
    remove: list[str] | None = None


class Headers(Shape):
    request: HeaderOperations | None = None
    response: HeaderOperations | None = None


class Destination(Shape):
    host: Text = None
    subset: Text = None
    port: IstioPort | None = None


class HTTPDestination(Shape):
    destination: Destination | None = None
    weight: Number = None
    headers: Headers | None = None


class RegexRewrite(Shape):
    match: Text = None
    rewrite: Text = None


class HTTPRewrite(Shape):
    uri: Text = None
    authority: Text = None
    uriRegexRewrite: RegexRewrite | None = None


class HTTPRedirect(Shape):
    uri: Text = None
    prefixRewrite: Text = None
    authority: Text = None
    port: Number = None
    scheme: Text = None
    redirectCode: Number = None


class HTTPRetry(Shape):
    attempts: Number = None


class DirectResponse(Shape):
    status: Number = None


class Percentage(Shape):
    value: float | None = None


class HTTPMirror(Shape):
    destination: Destination | None = None
    percentage: Percentage | None = None


class CorsPolicy(Shape):
    allowOrigin: list[str] | None = None
    allowOrigins: list[StringMatch] | None = None


class HTTPRule(Shape):
    name: Text = None
    match: list[HTTPMatch] | None = None
    route: list[HTTPDestination] | None = None
    mirrors: list[HTTPMirror] | None = None
    rewrite: HTTPRewrite | None = None
    redirect: HTTPRedirect | None = None
    directResponse: DirectResponse | None = None
    delegate: JsonObject | None = None
    headers: Headers | None = None
    timeout: Text = None
    retries: HTTPRetry | None = None
    corsPolicy: CorsPolicy | None = None


class StreamMatch(HTTPMatch):
    sniHosts: list[str] | None = None


class StreamRule(Shape):
    match: list[StreamMatch] | None = None
    route: list[HTTPDestination] | None = None


class VirtualServiceSpec(Shape):
    hosts: list[str] | None = None
    gateways: list[str] | None = None
    http: list[HTTPRule] | None = None
    exportTo: list[str] | None = None
    tcp: list[StreamRule] | None = None
    tls: list[StreamRule] | None = None


class VirtualService(ObjectShape):
    spec: VirtualServiceSpec | None = None


class Operation(Shape):
    hosts: list[str] | None = None
    ports: list[str] | None = None
    methods: list[str] | None = None
    paths: list[str] | None = None
    notPaths: list[str] | None = None
    notHosts: list[str] | None = None
    notMethods: list[str] | None = None
    notPorts: list[str] | None = None


class OperationHolder(Shape):
    operation: Operation | None = None


class Source(Shape):
    namespaces: list[str] | None = None
    notNamespaces: list[str] | None = None
    principals: list[str] | None = None
    requestPrincipals: list[str] | None = None
    notPrincipals: list[str] | None = None
    notRequestPrincipals: list[str] | None = None
    ipBlocks: list[str] | None = None
    notIpBlocks: list[str] | None = None
    remoteIpBlocks: list[str] | None = None
    notRemoteIpBlocks: list[str] | None = None
    serviceAccounts: list[str] | None = None
    notServiceAccounts: list[str] | None = None
    trustDomains: list[str] | None = None
    notTrustDomains: list[str] | None = None


class SourceHolder(Shape):
    source: Source | None = None


class When(Shape):
    key: Text = None
    values: list[str] | None = None
    notValues: list[str] | None = None


class PolicyRule(Shape):
    to: list[OperationHolder] | None = None
    when: list[When] | None = None
    from_: list[SourceHolder] | None = msgspec.field(default=None, name="from")


class PolicyProvider(Shape):
    name: Text = None


class PolicySpec(Shape):
    action: Text = None
    selector: Selector | None = None
    provider: PolicyProvider | None = None
    rules: list[PolicyRule | None] | None = None
    targetRef: Peer | None = None
    targetRefs: list[Peer] | None = None


class AuthorizationPolicy(ObjectShape):
    spec: PolicySpec | None = None


class TlsMode(Shape):
    mode: Text = None


class PeerAuthenticationSpec(Shape):
    selector: Selector | None = None
    mtls: TlsMode | None = None
    portLevelMtls: dict[Any, TlsMode | None] | None = None


class PeerAuthentication(ObjectShape):
    spec: PeerAuthenticationSpec | None = None


class PortPolicy(Shape):
    port: IstioPort | None = None
    tls: TlsMode | None = None


class TrafficPolicy(Shape):
    tls: TlsMode | None = None
    portLevelSettings: list[PortPolicy] | None = None


class Subset(Shape):
    name: Text = None
    trafficPolicy: TrafficPolicy | None = None


class DestinationRuleSpec(Shape):
    exportTo: list[str] | None = None
    trafficPolicy: TrafficPolicy | None = None
    subsets: list[Subset] | None = None


class DestinationRule(ObjectShape):
    spec: DestinationRuleSpec | None = None


class JwtRule(Shape):
    fromCookies: list[str] | None = None
    fromHeaders: list[JsonObject] | None = None
    fromParams: list[str] | None = None


class ConfigPatch(Shape):
    match: JsonObject | None = None


class WorkloadSelector(Shape):
    labels: dict[str, str] | None = None


class ProxyExtensionSpec(Shape):
    selector: Selector | None = None
    workloadSelector: WorkloadSelector | None = None
    targetRef: Peer | None = None
    targetRefs: list[Peer] | None = None
    jwtRules: list[JwtRule] | None = None
    configPatches: list[ConfigPatch] | None = None


class ProxyExtension(ObjectShape):
    """A RequestAuthentication, EnvoyFilter, TrafficExtension or WasmPlugin."""

    spec: ProxyExtensionSpec | None = None
