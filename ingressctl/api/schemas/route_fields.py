"""The valid field names of the routes and gateways of Istio, Gateway API and Ingress.

Gateway API's experimental channel is included.
"""

from __future__ import annotations

from collections.abc import Mapping

from ingressctl.api.refs import Kind
from ingressctl.api.schemas.unknown_fields import FieldTree, build_object_tree


def build_tree(leaves: str = "", /, **children: FieldTree) -> FieldTree:
    """Build a tree from space-separated leaf names and named subtrees."""
    return FieldTree(frozenset((*leaves.split(), *children)), children)


_REFERENCE = "group kind name namespace port"
_VALUE_MATCH = build_tree("name type value")
_MODIFIER = build_tree("remove", add=build_tree("name value"), set=build_tree("name value"))
_PATH_MODIFIER = build_tree("replaceFullPath replacePrefixMatch type")
_CORS = "allowCredentials allowHeaders allowMethods allowOrigins exposeHeaders maxAge"
_GRPC_FILTER = build_tree(
    "type",
    extensionRef=build_tree("group kind name"),
    requestHeaderModifier=_MODIFIER,
    responseHeaderModifier=_MODIFIER,
    requestMirror=build_tree(
        "percent", backendRef=build_tree(_REFERENCE), fraction=build_tree("denominator numerator")
    ),
)
_HTTP_FILTER = build_tree(
    "type externalAuth",
    cors=build_tree(_CORS),
    requestRedirect=build_tree("hostname port scheme statusCode", path=_PATH_MODIFIER),
    urlRewrite=build_tree("hostname", path=_PATH_MODIFIER),
    **_GRPC_FILTER.children,
)


def _build_route_spec(filters: FieldTree, **rule_fields: FieldTree) -> FieldTree:
    backends = build_tree(f"{_REFERENCE} weight", filters=filters)
    return build_tree(
        "hostnames useDefaultGateways",
        parentRefs=build_tree(f"{_REFERENCE} sectionName"),
        rules=build_tree(
            "name sessionPersistence", backendRefs=backends, filters=filters, **rule_fields
        ),
    )


_HTTP_ROUTE = _build_route_spec(
    _HTTP_FILTER,
    matches=build_tree(
        "method", path=build_tree("type value"), headers=_VALUE_MATCH, queryParams=_VALUE_MATCH
    ),
    retry=build_tree("attempts backoff codes"),
    timeouts=build_tree("backendRequest request"),
)
_GRPC_ROUTE = _build_route_spec(
    _GRPC_FILTER, matches=build_tree(headers=_VALUE_MATCH, method=build_tree("method service type"))
)

_STRING_MATCH = build_tree("exact prefix regex")
_STRING_MATCHES = FieldTree(frozenset(), {}, _STRING_MATCH)
_DESTINATION = build_tree("host subset", port=build_tree("number"))
_HEADERS = build_tree(request=build_tree("add remove set"), response=build_tree("add remove set"))
_PERCENTAGE = build_tree("value")
_SOURCE_MATCH = "gateways port sourceLabels sourceNamespace"
_TCP_ROUTE = build_tree("weight", destination=_DESTINATION)
_VIRTUAL_SERVICE = build_tree(
    "exportTo gateways hosts",
    http=build_tree(
        "mirror_percent mirrorPercent name timeout",
        corsPolicy=build_tree(
            f"{_CORS} allowOrigin unmatchedPreflights", allowOrigins=_STRING_MATCH
        ),
        delegate=build_tree("name namespace"),
        directResponse=build_tree("status", body=build_tree("bytes string")),
        fault=build_tree(
            abort=build_tree("grpcStatus http2Error httpStatus", percentage=_PERCENTAGE),
            delay=build_tree("exponentialDelay fixedDelay percent", percentage=_PERCENTAGE),
        ),
        headers=_HEADERS,
        match=build_tree(
            f"{_SOURCE_MATCH} ignoreUriCase name statPrefix",
            **dict.fromkeys(("authority", "method", "scheme", "uri"), _STRING_MATCH),
            **dict.fromkeys(("headers", "queryParams", "withoutHeaders"), _STRING_MATCHES),
        ),
        mirror=_DESTINATION,
        mirrorPercentage=_PERCENTAGE,
        mirrors=build_tree(destination=_DESTINATION, percentage=_PERCENTAGE),
        redirect=build_tree("authority derivePort port prefixRewrite redirectCode scheme uri"),
        retries=build_tree(
            "attempts backoff perTryTimeout retryIgnorePreviousHosts retryOn retryRemoteLocalities"
        ),
        rewrite=build_tree("authority uri", uriRegexRewrite=build_tree("match rewrite")),
        route=build_tree("weight", destination=_DESTINATION, headers=_HEADERS),
    ),
    tcp=build_tree(
        match=build_tree(f"{_SOURCE_MATCH} destinationSubnets sourceSubnet"), route=_TCP_ROUTE
    ),
    tls=build_tree(
        match=build_tree(f"{_SOURCE_MATCH} destinationSubnets sniHosts"), route=_TCP_ROUTE
    ),
)

_BACKEND = build_tree(
    resource=build_tree("apiGroup kind name"),
    service=build_tree("name", port=build_tree("name number")),
)
_INGRESS = build_tree(
    "ingressClassName",
    defaultBackend=_BACKEND,
    rules=build_tree("host", http=build_tree(paths=build_tree("path pathType", backend=_BACKEND))),
    tls=build_tree("hosts secretName"),
)

_NAMESPACES = build_tree("from selector")
_LISTENER = build_tree(
    "hostname name port protocol",
    allowedRoutes=build_tree(kinds=build_tree("group kind"), namespaces=_NAMESPACES),
    tls=build_tree("frontendValidation mode options", certificateRefs=build_tree(_REFERENCE)),
)
_GATEWAY = build_tree(
    "addresses backendTLS defaultScope gatewayClassName infrastructure tls",
    allowedListeners=build_tree(namespaces=_NAMESPACES),
    listeners=_LISTENER,
)
_GRANT = build_tree(
    to=build_tree("group kind name"), **{"from": build_tree("group kind namespace")}
)
_ISTIO_GATEWAY = build_tree(
    "selector",
    servers=build_tree(
        "bind defaultEndpoint hosts name tls", port=build_tree("name number protocol targetPort")
    ),
)

FIELD_TREES: Mapping[Kind, FieldTree] = {
    ("gateway.networking.k8s.io", "Gateway"): build_object_tree(_GATEWAY),
    ("gateway.networking.k8s.io", "ReferenceGrant"): build_object_tree(_GRANT),
    ("networking.istio.io", "Gateway"): build_object_tree(_ISTIO_GATEWAY),
    ("gateway.networking.k8s.io", "GRPCRoute"): build_object_tree(_GRPC_ROUTE),
    ("gateway.networking.k8s.io", "HTTPRoute"): build_object_tree(_HTTP_ROUTE),
    ("networking.istio.io", "VirtualService"): build_object_tree(_VIRTUAL_SERVICE),
    ("networking.k8s.io", "Ingress"): build_object_tree(_INGRESS),
}
