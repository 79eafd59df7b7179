"""The valid field names of VirtualServices, HTTPRoutes, GRPCRoutes and Ingresses.

Gateway API's experimental channel is included.
"""

from __future__ import annotations

from collections.abc import Mapping

from ingressctl.api.refs import Kind
from ingressctl.api.schemas.unknown_fields import FieldTree, build_object_tree


def _tree(leaves: str = "", /, **children: FieldTree) -> FieldTree:
    return FieldTree(frozenset((*leaves.split(), *children)), children)


_REFERENCE = "group kind name namespace port"
_VALUE_MATCH = _tree("name type value")
_MODIFIER = _tree("remove", add=_tree("name value"), set=_tree("name value"))
_PATH_MODIFIER = _tree("replaceFullPath replacePrefixMatch type")
_CORS = "allowCredentials allowHeaders allowMethods allowOrigins exposeHeaders maxAge"
_GRPC_FILTER = _tree(
    "type",
    extensionRef=_tree("group kind name"),
    requestHeaderModifier=_MODIFIER,
    responseHeaderModifier=_MODIFIER,
    requestMirror=_tree(
        "percent", backendRef=_tree(_REFERENCE), fraction=_tree("denominator numerator")
    ),
)
_HTTP_FILTER = _tree(
    "type externalAuth",
    cors=_tree(_CORS),
    requestRedirect=_tree("hostname port scheme statusCode", path=_PATH_MODIFIER),
    urlRewrite=_tree("hostname", path=_PATH_MODIFIER),
    **_GRPC_FILTER.children,
)


def _build_route_spec(filters: FieldTree, **rule_fields: FieldTree) -> FieldTree:
    backends = _tree(f"{_REFERENCE} weight", filters=filters)
    return _tree(
        "hostnames useDefaultGateways",
        parentRefs=_tree(f"{_REFERENCE} sectionName"),
        rules=_tree(
            "name sessionPersistence", backendRefs=backends, filters=filters, **rule_fields
        ),
    )


_HTTP_ROUTE = _build_route_spec(
    _HTTP_FILTER,
    matches=_tree(
        "method", path=_tree("type value"), headers=_VALUE_MATCH, queryParams=_VALUE_MATCH
    ),
    retry=_tree("attempts backoff codes"),
    timeouts=_tree("backendRequest request"),
)
_GRPC_ROUTE = _build_route_spec(
    _GRPC_FILTER, matches=_tree(headers=_VALUE_MATCH, method=_tree("method service type"))
)

_STRING_MATCH = _tree("exact prefix regex")
_STRING_MATCHES = FieldTree(frozenset(), {}, _STRING_MATCH)
_DESTINATION = _tree("host subset", port=_tree("number"))
_HEADERS = _tree(request=_tree("add remove set"), response=_tree("add remove set"))
_PERCENTAGE = _tree("value")
_SOURCE_MATCH = "gateways port sourceLabels sourceNamespace"
_TCP_ROUTE = _tree("weight", destination=_DESTINATION)
_VIRTUAL_SERVICE = _tree(
    "exportTo gateways hosts",
    http=_tree(
        "mirror_percent mirrorPercent name timeout",
        corsPolicy=_tree(f"{_CORS} allowOrigin unmatchedPreflights", allowOrigins=_STRING_MATCH),
        delegate=_tree("name namespace"),
        directResponse=_tree("status", body=_tree("bytes string")),
        fault=_tree(
            abort=_tree("grpcStatus http2Error httpStatus", percentage=_PERCENTAGE),
            delay=_tree("exponentialDelay fixedDelay percent", percentage=_PERCENTAGE),
        ),
        headers=_HEADERS,
        match=_tree(
            f"{_SOURCE_MATCH} ignoreUriCase name statPrefix",
            **dict.fromkeys(("authority", "method", "scheme", "uri"), _STRING_MATCH),
            **dict.fromkeys(("headers", "queryParams", "withoutHeaders"), _STRING_MATCHES),
        ),
        mirror=_DESTINATION,
        mirrorPercentage=_PERCENTAGE,
        mirrors=_tree(destination=_DESTINATION, percentage=_PERCENTAGE),
        redirect=_tree("authority derivePort port prefixRewrite redirectCode scheme uri"),
        retries=_tree(
            "attempts backoff perTryTimeout retryIgnorePreviousHosts retryOn retryRemoteLocalities"
        ),
        rewrite=_tree("authority uri", uriRegexRewrite=_tree("match rewrite")),
        route=_tree("weight", destination=_DESTINATION, headers=_HEADERS),
    ),
    tcp=_tree(match=_tree(f"{_SOURCE_MATCH} destinationSubnets sourceSubnet"), route=_TCP_ROUTE),
    tls=_tree(match=_tree(f"{_SOURCE_MATCH} destinationSubnets sniHosts"), route=_TCP_ROUTE),
)

_BACKEND = _tree(
    resource=_tree("apiGroup kind name"), service=_tree("name", port=_tree("name number"))
)
_INGRESS = _tree(
    "ingressClassName",
    defaultBackend=_BACKEND,
    rules=_tree("host", http=_tree(paths=_tree("path pathType", backend=_BACKEND))),
    tls=_tree("hosts secretName"),
)

FIELD_TREES: Mapping[Kind, FieldTree] = {
    ("gateway.networking.k8s.io", "GRPCRoute"): build_object_tree(_GRPC_ROUTE),
    ("gateway.networking.k8s.io", "HTTPRoute"): build_object_tree(_HTTP_ROUTE),
    ("networking.istio.io", "VirtualService"): build_object_tree(_VIRTUAL_SERVICE),
    ("networking.k8s.io", "Ingress"): build_object_tree(_INGRESS),
}
