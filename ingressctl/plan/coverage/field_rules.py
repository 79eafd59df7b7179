"""Classify each field of a routing object as evaluated, irrelevant to requests, or not checked.

A pattern is a dotted path without list indexes, and covers everything below it:

    spec.rules.matches            that field of every rule, with its subfields
    spec.{hosts,gateways}         either field
    spec.replicas=0               only that value
    spec.router={}                only an empty mapping

A field that no pattern covers is not checked. When a check starts to read a field, add it here.
"""

import re
from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Literal

from ingressctl.api.annotations import descriptive, upstream_keys
from ingressctl.api.records import Record
from ingressctl.api.refs import Kind
from ingressctl.core.kinds import (
    CLUSTER_DOMAIN_CLAIM,
    DESTINATION_RULE,
    GATEWAY,
    GATEWAY_CLASS,
    GRPC_ROUTE,
    HTTP_PROXY,
    HTTP_ROUTE,
    INFERENCE_SERVICE,
    INGRESS,
    INGRESS_CLASS,
    ISTIO_GATEWAY,
    KNATIVE_INGRESS,
    KNATIVE_SERVING,
    LISTENER_SET,
    LLM_CONFIG,
    LLM_INFERENCE_SERVICE,
    NAMESPACE,
    NETWORK_POLICY,
    OPENSHIFT_ROUTE,
    PEER_AUTHENTICATION,
    POOLS,
    REFERENCE_GRANT,
    SECRET,
    SERVICE,
    VIRTUAL_SERVICE,
    X_LISTENER_SET,
)
from ingressctl.plan.coverage.leaves import Leaf
from ingressctl.providers.ingress import nginx_annotations

Treatment = Literal["evaluated", "inert", "additive", "unchecked"]
"""The way in which a preview handles a changed field. `FieldRules` defines each value."""


class FieldRules(Record):
    """The space-separated patterns of one kind. The first group that covers a field applies."""

    unchecked: str = ""
    """Reported as not checked, although a group below covers a parent of the field."""
    evaluated: str = ""
    """Read by the checks or the traffic report."""
    inert: str = ""
    """Cannot affect a request, given that new pods are assumed to become ready."""
    additive: str = ""
    """Not evaluated. Adding the field is safe, and changing or removing it is not checked."""
    attachment: str = ""
    """Evaluated fields that select the requests to which the unchecked fields apply."""
    is_route: bool = False
    """Whether gateways read annotations of this kind, so that any vendor's may matter."""
    names_targets: bool = False
    """Whether the kind is not a route, but refers to gateways, Services or pods like one."""


_HOST = "{Host,host,:authority}"
_TARGETS = "spec.{targetRef,targetRefs,targetSelectors,mergeType}"
_WHOLE = FieldRules(evaluated="spec")
_LISTENERS = (
    "spec.listeners.{name,port,protocol,hostname,allowedRoutes} "
    "spec.listeners.tls.{mode,certificateRefs}"
)
_GATEWAY_ROUTE = FieldRules(
    evaluated="spec.{parentRefs,hostnames} spec.rules.{name,matches,timeouts.request} "
    "spec.rules.retry.attempts=0 "
    "spec.rules.backendRefs.{group,kind,name,namespace,port,weight} "
    "spec.rules.filters.requestMirror "
    "spec.{rules,rules.backendRefs}.filters.{urlRewrite,requestRedirect} "
    "spec.{rules,rules.backendRefs}.filters.type={RequestMirror,RequestRedirect,URLRewrite} "
    f"spec.{{rules,rules.backendRefs}}.filters.requestHeaderModifier.set.{_HOST}",
    additive="spec.rules.retry spec.rules.filters.cors "
    "spec.{rules,rules.backendRefs}.filters.{responseHeaderModifier,type}",
    is_route=True,
)
_WORKLOAD = FieldRules(
    unchecked="spec.replicas=0 spec.template.spec.hostNetwork",
    evaluated="spec.template.metadata.labels spec.template.spec.containers.ports",
    inert="spec",
)
_POOL = FieldRules(
    evaluated="spec.{selector,targetPorts,targetPortNumber} "
    "spec.{endpointPickerRef,extensionRef}.{group,kind,name,port,portNumber}",
    additive="spec.{endpointPickerRef,extensionRef}.failureMode spec.appProtocol=http",
    names_targets=True,
)


def _nest(patterns: str, path: str) -> str:
    """Return the patterns for a spec that another kind embeds at `path`."""
    return " ".join(path + item.removeprefix("spec") for item in patterns.split())


_LLM_PODS, _LLM_SCHEDULER = "{spec,spec.prefill}", "spec.router.scheduler"
_LLM_ROUTE, _LLM_POOL = "spec.router.route.http.spec", f"{_LLM_SCHEDULER}.pool.spec"
_LLM_SERVICE = FieldRules(
    unchecked=f"{{spec,spec.prefill,{_LLM_SCHEDULER}}}.replicas=0 "
    f"{_LLM_PODS}.{{template,worker}}.hostNetwork",
    evaluated="spec.{baseRefs,model.name,model.lora.adapters.name} "
    "spec.router.{gateway.refs,route.group,route.weight,route.http.refs,scheduler.pool.ref} "
    f"{_LLM_SCHEDULER}.template.containers.{{name,ports}} {_LLM_PODS}.labels "
    "spec.{router,router.gateway,router.route,router.route.http,router.scheduler}={} "
    f"{{{_LLM_ROUTE},{_LLM_SCHEDULER}.pool,{_LLM_POOL},spec.prefill}}={{}} "
    f"{_nest(_GATEWAY_ROUTE.evaluated, _LLM_ROUTE)} {_nest(_POOL.evaluated, _LLM_POOL)}",
    inert="spec.{model,storageInitializer,tracing} "
    f"{_LLM_PODS}.{{template,worker,replicas,scaling,parallelism,kvCacheOffloading}} "
    f"{_LLM_SCHEDULER}.{{replicas,template.containers.resources}} "
    f"{_LLM_SCHEDULER}.template.{{affinity,imagePullSecrets,nodeSelector,tolerations}}",
    additive=f"{_nest(_GATEWAY_ROUTE.additive, _LLM_ROUTE)} {_nest(_POOL.additive, _LLM_POOL)}",
    names_targets=True,
)
_LISTENER_SET = FieldRules(evaluated=f"spec.parentRef {_LISTENERS}", is_route=True)

RULES: Mapping[Kind, FieldRules] = {
    NAMESPACE: FieldRules(inert="spec"),
    ("datasciencecluster.opendatahub.io", "DataScienceCluster"): FieldRules(
        unchecked="spec.components.{aigateway,kserve,modelmeshserving,modelsAsService}",
        inert="spec.components",
    ),
    SECRET: FieldRules(evaluated="type {data,stringData}.{tls.crt,tls.key}"),
    SERVICE: FieldRules(
        unchecked="spec.ports.nodePort spec.type={LoadBalancer,NodePort}",
        evaluated="spec.{selector,ports,type,externalName,clusterIP}",
        inert="spec.{clusterIPs,ipFamilies,ipFamilyPolicy} spec.sessionAffinity=None "
        "spec.{internalTrafficPolicy,externalTrafficPolicy}=Cluster",
    ),
    **{("apps", kind): _WORKLOAD for kind in ("DaemonSet", "Deployment", "StatefulSet")},
    ("gateway.envoyproxy.io", "BackendTrafficPolicy"): FieldRules(
        evaluated=f"{_TARGETS} spec.timeout.http.requestTimeout",
        inert="spec.telemetry",
        attachment=_TARGETS,
    ),
    ("gateway.envoyproxy.io", "EnvoyProxy"): FieldRules(
        unchecked="spec.provider.kubernetes.envoyDeployment.replicas=0",
        inert="spec.{logging,telemetry,concurrency} "
        "spec.provider.kubernetes.{envoyDeployment,envoyHpa,envoyPDB}",
    ),
    ("gateway.envoyproxy.io", "SecurityPolicy"): FieldRules(evaluated=_TARGETS),
    GATEWAY: FieldRules(
        evaluated=f"spec.{{gatewayClassName,allowedListeners}} {_LISTENERS}", is_route=True
    ),
    GATEWAY_CLASS: FieldRules(
        inert="spec.description", additive="spec.controllerName", is_route=True
    ),
    GRPC_ROUTE: _GATEWAY_ROUTE,
    HTTP_ROUTE: _GATEWAY_ROUTE,
    LISTENER_SET: _LISTENER_SET,
    REFERENCE_GRANT: _WHOLE,
    X_LISTENER_SET: _LISTENER_SET,
    CLUSTER_DOMAIN_CLAIM: _WHOLE,
    KNATIVE_INGRESS: _WHOLE,
    DESTINATION_RULE: FieldRules(
        evaluated="spec.{host,exportTo} spec.subsets.name "
        "spec.{trafficPolicy,subsets.trafficPolicy}.tls.mode={DISABLE,ISTIO_MUTUAL}",
        attachment="spec.{host,exportTo}",
    ),
    ISTIO_GATEWAY: FieldRules(
        evaluated="spec.selector spec.servers.{port,hosts,name} "
        "spec.servers.tls.{httpsRedirect,credentialName} "
        "spec.servers.tls.mode={SIMPLE,PASSTHROUGH}",
        is_route=True,
    ),
    VIRTUAL_SERVICE: FieldRules(
        unchecked="spec.http.match.{sourceLabels,sourceNamespace} spec.http.retries.perTryTimeout",
        evaluated="spec.{hosts,gateways,exportTo} "
        "spec.http.{match,rewrite,delegate,timeout,mirrors,retries} "
        "spec.http.route.{destination,weight} spec.http.directResponse.status "
        "spec.http.redirect.{uri,prefixRewrite,authority,scheme,port,redirectCode} "
        f"spec.{{http,http.route}}.headers.request.set.{_HOST}",
        inert="spec.http.name",
        additive="spec.http.corsPolicy spec.{http,http.route}.headers.response",
        is_route=True,
    ),
    INGRESS: FieldRules(
        evaluated="spec.{rules,defaultBackend,ingressClassName}", additive="spec.tls", is_route=True
    ),
    INGRESS_CLASS: FieldRules(additive="spec.controller", is_route=True),
    KNATIVE_SERVING: FieldRules(
        evaluated="spec.config", inert="spec.{high-availability,podDisruptionBudgets,registry}"
    ),
    HTTP_PROXY: FieldRules(
        evaluated="spec.{ingressClassName,includes} spec.virtualhost.{fqdn,tls.secretName} "
        "spec.routes.{conditions,permitInsecure,requestRedirectPolicy,pathRewritePolicy} "
        "spec.routes.{directResponsePolicy.statusCode,timeoutPolicy.response} "
        "spec.routes.retryPolicy.{count,retryOn} spec.routes.services.{name,port,weight,mirror} "
        f"spec.{{routes,routes.services}}.requestHeadersPolicy.set.{_HOST}",
        additive="spec.virtualhost.corsPolicy spec.routes.{responseHeadersPolicy,enableWebsockets}",
        is_route=True,
    ),
    **dict.fromkeys(POOLS, _POOL),
    LLM_CONFIG: _LLM_SERVICE,
    LLM_INFERENCE_SERVICE: _LLM_SERVICE,
    NETWORK_POLICY: _WHOLE,
    OPENSHIFT_ROUTE: FieldRules(
        evaluated="spec.{host,subdomain,wildcardPolicy,path,to,alternateBackends,port}",
        additive="spec.tls.termination=edge spec.tls.insecureEdgeTerminationPolicy",
        is_route=True,
    ),
    PEER_AUTHENTICATION: _WHOLE,
    **{
        ("serving.knative.dev", kind): _WHOLE
        for kind in ("Configuration", "DomainMapping", "Revision", "Route", "Service")
    },
    **{
        ("serving.kserve.io", kind): _WHOLE
        for kind in (
            *("ClusterServingRuntime", "ClusterStorageContainer"),
            *("InferenceGraph", "ServingRuntime"),
        )
    },
    INFERENCE_SERVICE: FieldRules(unchecked="spec.suspend=true", evaluated="spec"),
    **{
        ("source.toolkit.fluxcd.io", kind): FieldRules(
            evaluated="spec.ignore", inert="spec.{interval,timeout,secretRef,provider,verify}"
        )
        for kind in ("GitRepository", "OCIRepository")
    },
    ("traefik.io", "IngressRoute"): FieldRules(
        evaluated="spec.routes.{kind,match,priority} "
        "spec.routes.services.{kind,name,namespace,port,weight}",
        additive="spec.tls",
        is_route=True,
    ),
}
ROUTING_CONFIG = FieldRules(evaluated="data")
"""The rules for KServe's and Knative's ConfigMaps."""
_PICKER_TLS = "spec.{trafficPolicy,trafficPolicy.portLevelSettings}.tls"
PICKER_RULE = FieldRules(
    evaluated=f"{RULES[DESTINATION_RULE].evaluated} {_PICKER_TLS}.mode={{DISABLE,SIMPLE}} "
    f"{_PICKER_TLS}.insecureSkipVerify spec.trafficPolicy.portLevelSettings.port",
    attachment=RULES[DESTINATION_RULE].attachment,
)
"""The rules for the DestinationRule of an endpoint picker, whose TLS settings are checked."""

_MATCH_FIELDS = frozenset(("conditions", "match", "matches"))
_POD_FIELDS = frozenset(
    (
        *("affinity", "args", "command", "env", "envFrom", "image", "imagePullSecrets"),
        *("maxReplicas", "minReplicas", "nodeSelector", "resources", "storageUri", "tolerations"),
        *("volumeMounts", "volumes"),
    )
)
_MESH_KEYS = r"istio-injection|istio\.io/(?:dataplane-mode|rev)|sidecar\.istio\.io/inject"
_READ_KEYS = re.compile(
    r"(?:[a-z.]+\.)?(?:kserve\.io|knative\.dev|ingressctl\.dev)/.*"
    r"|kubernetes\.io/ingress\.class|ingressclass\.kubernetes\.io/is-default-class"
    r"|projectcontour\.io/ingress\.class|haproxy\.router\.openshift\.io/(?:timeout|rewrite-target)"
    rf"|istio\.io/dry-run|{_MESH_KEYS}"
)
"""The labels and annotations that are evaluated, such as ``serving.kserve.io/stop``."""
_TRAFFIC_WORDS = re.compile(
    r"auth(?!or\b)|cilium|contour|dns|envoy|gateway|ingress|istio|knative|kong|linkerd"
    r"|load-?balancer|mesh|metallb|network|proxy|rout(?:e|ing)|tailscale|timeout|tls|traefik"
)
"""On kinds other than routes and gateways, only a key with one of these words can matter."""
_PLATFORM_PREFIX = re.compile(
    r"(?:^|\.)(?:amazonaws|aws|azure|cncf|f5|gke|google|haproxy|hashicorp|k8s|kubeflow|kubernetes"
    r"|kuadrant|kuma|maistra|nginx|opendatahub|openshift|ovn|projectcalico|redhat|solo)(?:\.|$)"
)
_SETTING_VALUE = re.compile(r"true|false|on|off|(?:en|dis)abled|required|none|\d+m?s?", re.I)
_DEPLOYMENT_KEYS = re.compile(
    r"(?:helm\.sh|argocd\.argoproj\.io)/hook(?:-delete-policy)?|config\.kubernetes\.io/local-config"
)
"""These make a deployer skip an object, or delete it after a while."""
_OPENSHIFT_ROUTE_LABEL = ("networking.kserve.io/visibility", "exposed")
"""OpenShift AI creates a Route for it, which no file shows."""


def classify(leaf: Leaf, rules: FieldRules) -> Treatment:
    """Return how a change of the leaf is treated."""
    if _covers(rules.unchecked, leaf):
        return "unchecked"
    if key := get_metadata_key(leaf):
        is_route_annotation = rules.is_route and leaf.path[:2] == ("metadata", "annotations")
        return _classify_key(key, leaf.value, is_route_annotation=is_route_annotation)
    if _covers(rules.evaluated, leaf):
        return "evaluated"
    if _covers(rules.inert, leaf):
        return "inert"
    return "additive" if _covers(rules.additive, leaf) else "unchecked"


def is_attachment(leaf: Leaf, rules: FieldRules) -> bool:
    """Return whether the leaf decides what the object applies to."""
    return _covers(rules.attachment, leaf)


def is_exposed_label(leaf: Leaf) -> bool:
    """Return whether the leaf is the label that publishes a model on OpenShift AI, or a graph."""
    return (get_metadata_key(leaf), leaf.value) == _OPENSHIFT_ROUTE_LABEL


def is_match(leaf: Leaf) -> bool:
    """Return whether the leaf selects the requests of a route's rule."""
    return not _MATCH_FIELDS.isdisjoint(leaf.path)


def is_pod_setting(leaf: Leaf) -> bool:
    """Return whether the leaf of a model only decides what its pods run, or how many there are."""
    return leaf.path[0] == "spec" and not _POD_FIELDS.isdisjoint(leaf.path)


def read_mesh_settings(found: Iterable[Leaf]) -> set[tuple[tuple[str, ...], str]]:
    """Return the labels and annotations that give pods a sidecar or ztunnel, of any revision."""
    return {
        (leaf.path, "" if key == "istio.io/rev" else leaf.value)
        for leaf in found
        if re.fullmatch(_MESH_KEYS, key := get_metadata_key(leaf))
    }


def get_metadata_key(leaf: Leaf) -> str:
    """Return the key of a label or annotation of an object or its pods, or else ""."""
    if "infrastructure" in leaf.path:  # a Gateway passes these on to its Service and pods
        return ""
    is_annotation = leaf.path[-2:-1] == ("annotations",)
    is_own_label = leaf.path[:-1] == ("metadata", "labels")
    return leaf.path[-1] if is_annotation or is_own_label else ""


def _classify_key(key: str, value: str, *, is_route_annotation: bool) -> Treatment:
    """Return how a change of a label or annotation is treated."""
    if (key, value) == _OPENSHIFT_ROUTE_LABEL or _DEPLOYMENT_KEYS.fullmatch(key):
        return "unchecked"
    if upstream_keys.is_unchecked(key):
        return "unchecked"
    if _READ_KEYS.fullmatch(key):
        return "evaluated"
    if is_route_annotation and key in nginx_annotations.READ_ANNOTATIONS:
        return "evaluated"
    if descriptive.KEYS.fullmatch(key):
        return "inert"
    # A gateway may read any annotation of a route. Elsewhere, the key must suggest traffic.
    if is_route_annotation or _may_configure_traffic(key, value):
        return "unchecked"
    return "inert"


def _may_configure_traffic(key: str, value: str) -> bool:
    """Distinguish a controller's setting from a team's note, such as ``acme.org/network: lab``."""
    prefix, _, name = key.lower().rpartition("/")
    if _TRAFFIC_WORDS.search(prefix):
        return True
    if not _TRAFFIC_WORDS.search(name):
        return False
    return bool(_PLATFORM_PREFIX.search(prefix) or _SETTING_VALUE.fullmatch(value))


def _covers(patterns: str, leaf: Leaf) -> bool:
    return bool(patterns and _compile(patterns).match(f"{'.'.join(leaf.path)}={leaf.value}"))


@lru_cache(maxsize=256)
def _compile(patterns: str) -> re.Pattern[str]:
    """Translate patterns into one regular expression that matches the start of ``PATH=VALUE``."""
    syntax = str.maketrans({".": r"\.", "{": "(?:", ",": "|", "}": ")"})
    alternatives = []
    for pattern in patterns.split():
        # The {} after an equals sign is an empty mapping, not an empty group.
        expression = pattern.translate(syntax).replace("=(?:)", r"=\{\}")
        # A value must match whole. A path must end with a whole field name.
        end = "$" if "=" in pattern else "[.=]"
        alternatives.append(expression + end)
    return re.compile("|".join(alternatives))
