"""Name the edited fields that may affect requests, but that the traffic report does not compare.

The report compares hosts, gateways, backends, shares, timeouts, access and pod templates. This
module lists the settings that act only through those, and the ones that cannot affect a request.
`preview` names any other field, so a new setting is never taken for "No traffic changes".
"""

import json
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.core.kinds import (
    CLUSTER_DOMAIN_CLAIM,
    NAMESPACE,
    POOLS,
    REFERENCE_GRANT,
    SECRET,
    SERVICE,
)
from ingressctl.plan.coverage import field_rules, leaves, objects
from ingressctl.plan.coverage.field_rules import FieldRules
from ingressctl.plan.coverage.leaves import Leaf

_SERVING_GROUPS = ("serving.kserve.io", "serving.knative.dev", "networking.internal.knative.dev")
_SHOWN_IN_URLS = (CLUSTER_DOMAIN_CLAIM, NAMESPACE, REFERENCE_GRANT, SECRET, SERVICE, *POOLS)
"""As for a route or a workload, the report shows the effect of creating or deleting these."""

_COMPONENT = "{spec.predictor,spec.transformer,spec.explainer,spec.canary.predictor}"
_MODEL = FieldRules(
    evaluated=f"{_COMPONENT}.{{name,timeout,canaryTrafficPercent}} spec.canary.trafficPercent "
    "spec.{suspend,traffic,ref,timeout,rules,template.spec.timeoutSeconds}",
    inert=f"{{spec,{_COMPONENT}}}.{{minReplicas,scaleMetric,scaleMetricType,scaleTarget}} "
    f"{_COMPONENT}.autoScaling",
)
"""The spec of a model, a graph or a Knative object, apart from what its pods run."""
_ROUTING = FieldRules(
    evaluated="spec.{allowedListeners,alternateBackends,config.domain,defaultBackend,exportTo,from}"
    " spec.{externalName,gateways,host,hostnames,hosts,includes,ingressClassName,namespace,path}"
    " spec.{parentRef,parentRefs,port,ports.port,subdomain,to,virtualhost.fqdn,wildcardPolicy}"
    " spec.listeners.{allowedRoutes,hostname,name,port,protocol}"
    " spec.servers.{hosts,name,port,tls.httpsRedirect}"
    " spec.rules.{host,http,matches,name,timeouts.request}"
    " spec.rules.backendRefs.{group,kind,name,namespace,port,weight}"
    " spec.{rules,rules.backendRefs}.filters.{requestMirror,requestRedirect,type,urlRewrite.path}"
    " spec.http.{delegate,directResponse,match,mirrors,redirect,timeout}"
    " spec.http.{rewrite.uri,rewrite.uriRegexRewrite,route.destination,route.weight}"
    " spec.routes.{conditions,directResponsePolicy,kind,match,pathRewritePolicy,permitInsecure}"
    " spec.routes.{priority,requestRedirectPolicy,timeoutPolicy}"
    " spec.routes.services.{kind,mirror,name,namespace,port,weight}"
    " spec.template.{metadata.labels,spec.containers.ports}"
)
"""The fields of all other kinds that the report compares. The checks read more of them."""
_ROUTING_KEYS = re.compile(
    r"(?:kubernetes|projectcontour)\.io/ingress\.class|ingressclass\.kubernetes\.io/.*"
    r"|nginx\.ingress\.kubernetes\.io/(?:canary.*|proxy-read-timeout|rewrite-target|use-regex)"
    r"|haproxy\.router\.openshift\.io/.*"
)
_COMPARED_KEYS = re.compile(
    r"ingressctl\.dev/(?:api-keys|client-rate-limit|https-redirect|jwt|model-path-prefix|models"
    r"|protect-in-cluster|rate-limit|split-in-cluster|waive-(?:gateway|ingress)-protection)"
    r"|serving\.kserve\.io/(?:ingress-gateways|model-based-routing-only|stop)"
    r"|networking\.(?:knative\.dev|kserve\.io)/visibility"
)
_INERT_KEYS = re.compile(
    r"ingressctl\.dev/(?:allow-edit|ignore)|prometheus\.kserve\.io/.*"
    r"|serving\.kserve\.io/enable-(?:metric-aggregation|prometheus-scraping)"
    r"|serving\.knative\.dev/(?:creator|lastModifier|no-gc)"
)
_COMPARED_SETTINGS = re.compile(
    r"inferenceservice-config:ingress\.(?:additionalIngressDomains|additionalProviders"
    r"|disable(?:HTTPRouteTimeout|IngressCreation|IstioVirtualHost)|domainTemplate|httpsRedirect"
    r"|ingressClassName|ingressDomain|ingressGateways?|kserveIngressGateway|modelHost"
    r"|pathTemplate|pathTemplateHosts|tenants)"
    r"|config-domain:.*|config-network:(?:domain|tag)(?:-t|T)emplate"
)
_INERT_SETTINGS = re.compile(r".*:_example|inferenceservice-config:metricsAggregator\..*")


class Edit(NamedTuple):
    """Two versions of an object, both with their defaults. None stands for its absence."""

    ref: Ref
    before: Raw | None
    after: Raw | None


def iter_settings(edits: Iterable[Edit]) -> Iterator[str]:
    """Yield each such label, annotation, setting or routing field, with its object."""
    for item, rules in _iter_edits(edits):
        if rules is field_rules.ROUTING_CONFIG:
            yield from (f"{name} of {item.ref}" for name in _list_uncompared_settings(item))
            continue
        for field in _list_edited_fields(item):
            if _is_uncompared_setting(field, rules, item):
                yield f"{objects.format_field(field)} of {item.ref}"


def iter_spec_fields(edits: Iterable[Edit]) -> Iterator[str]:
    """Yield each such field of a model's spec. Most show in the report as a restart."""
    for item, _ in _iter_edits(edits):
        for field in _list_edited_fields(item) if item.ref.group in _SERVING_GROUPS else ():
            is_known = field_rules.get_metadata_key(field) or field_rules.is_pod_setting(field)
            if not is_known and field_rules.classify(field, _MODEL) == "unchecked":
                yield f"{objects.format_field(field)} of {item.ref}"


def _iter_edits(edits: Iterable[Edit]) -> Iterator[tuple[Edit, FieldRules]]:
    """Yield the edits to examine, each with its field rules.

    An object without rules, such as an application's ConfigMap, is left to `objects`.
    """
    for item in edits:
        rules = objects.get_rules(item.ref)
        if rules is None or rules == FieldRules():
            continue
        if (item.before and item.after) or not _is_shown_in_urls(item.ref, rules):
            yield item, rules


def _is_shown_in_urls(ref: Ref, rules: FieldRules) -> bool:
    """Return whether the report shows a creation or deletion, unlike that of a policy."""
    is_workload = ref.group in (*_SERVING_GROUPS, "apps")
    return rules.is_route or is_workload or ref.group_kind in _SHOWN_IN_URLS


def _list_edited_fields(item: Edit) -> list[Leaf]:
    """Return the scalar fields that an edit sets or removes. A `Leaf` is a path and its value."""
    old_fields, new_fields = leaves.list_leaves(item.before), leaves.list_leaves(item.after)
    added = leaves.subtract(new_fields, old_fields)
    removed = leaves.subtract(old_fields, new_fields)
    if item.before and uid_of(item.before):  # it has defaults that the manifest never had
        removed = objects.drop_server_fields(removed, item.before, new_fields)
    return [*added, *removed]


def _is_uncompared_setting(field: Leaf, rules: FieldRules, item: Edit) -> bool:
    treatment, key = field_rules.classify(field, rules), field_rules.get_metadata_key(field)
    if treatment == "inert":
        return False
    if item.ref.group in _SERVING_GROUPS:
        return bool(key) and not (_COMPARED_KEYS.fullmatch(key) or _INERT_KEYS.fullmatch(key))
    if treatment != "evaluated":
        return True
    if key:
        return not _ROUTING_KEYS.fullmatch(key)
    return field_rules.classify(field, _ROUTING) != "evaluated"


def _list_uncompared_settings(item: Edit) -> Iterator[str]:
    old, new = _read_settings(item.before), _read_settings(item.after)
    for name in sorted(old.keys() | new.keys()):
        setting = f"{item.ref.name}:{name}"
        is_listed = _COMPARED_SETTINGS.fullmatch(setting) or _INERT_SETTINGS.fullmatch(setting)
        if old.get(name) != new.get(name) and not is_listed:
            yield name


def _read_settings(config_map: Raw | None) -> dict[str, object]:
    """Return the values by key, or by KEY.FIELD where a key holds a JSON object."""
    settings: dict[str, object] = {}
    for key, text in get_mapping(config_map, "data").items():
        fields = None
        with suppress(TypeError, ValueError, RecursionError):
            fields = json.loads(text)
        if isinstance(fields, dict):
            settings |= {f"{key}.{name}": value for name, value in fields.items()}
        else:
            settings[key] = text
    return settings
