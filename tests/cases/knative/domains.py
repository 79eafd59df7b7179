"""Run knative-domains. ingressctl words these errors itself, so their text is not compared."""

import msgspec

from ingressctl.api.knative import ingress_validation, ingresses, names
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import annotations_of, labels_of, ref_of
from ingressctl.core import naming
from ingressctl.core.routing import knative_hosts
from ingressctl.sources.knative.common import child_ingress
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.domain_mapping import kingress, reconcile, reference
from ingressctl.sources.knative.route import hosts
from tests.cases import comparison
from tests.cases.knative import writes
from tests.cases.knative.case import Case

SKIPPED = {
    "hosts-per-visibility-.*": "left out: an upstream helper; the kingress suites cover its effect",
}
WILDCARD_SELECTOR = "namespaceWildcardCertSelector"
"""Not compared, nor is a domain's type: ingressctl does not request wildcard certificates."""


def evaluate(case: Case) -> list[str]:
    if case.has_input("MappingTarget"):
        return _check_mapping_ingress(case)
    if case.has_input("DomainMapping"):
        return writes.check_reconcile(case, reconcile.reconcile)
    compute = next(one for prefix, one in COMPUTATIONS.items() if case.name.startswith(prefix))
    try:
        actual = compute(case)
    except (ConfigError, naming.InvalidNameError, ingresses.IngressTypeError) as error:
        return [] if case.error else [f"unexpected error: {error}"]
    if case.error:
        return [f"expected an error: {case.error['match']}"]
    return comparison.diff_values(actual, _select_expected(case), "spec")


def _check_mapping_ingress(case: Case) -> list[str]:
    mapping, target = case.inputs[-1], case.get_spec("MappingTarget")
    protocol = target.get("httpOption") or "Disabled"
    reads = case.reads_with_network(
        {"ingress-class": target["ingressClass"], "http-protocol": protocol}
    )
    backend = reference.Backend(target["backendService"], target["host"])
    tls = child_ingress.Tls(target.get("tls") or (), target.get("challenges") or ())
    state = Reconciliation(mapping, (), reads, case.now)
    spec = kingress.build_spec(mapping, backend, reads, tls)
    child_ingress.declare(state, spec, kingress.build_labels(mapping, reads), {})
    return writes.compare_objects([child.body for child in state.children], case.expected)


def _select_expected(case: Case):
    kind, spec = case.expected[-1]["kind"], case.expected[-1]["spec"]
    if kind == "NetworkConfig":
        return {key: value for key, value in spec.items() if key != WILDCARD_SELECTOR}
    if kind == "DomainConfig":
        return {domain: entry["selector"] for domain, entry in spec.items()}
    if kind == "Ingress":
        return {"rules": ingresses.parse(case.expected[-1]).rules}
    return spec


def _parse_network(case: Case):
    config = knative_hosts.load_valid_network_config(case.reads())
    return {
        "autocreateClusterDomainClaims": config.creates_claims,
        "certificateClass": config.certificate_class,
        "clusterLocalDomainTLS": "enabled" if config.local_tls else "disabled",
        "defaultExternalScheme": config.scheme,
        "domainTemplate": config.domain_template,
        "enableMeshPodAddressability": config.pod_addressability,
        "externalDomainTLS": config.tls,
        "httpProtocol": config.http_protocol,
        "ingressClass": child_ingress.select_class({}, None, case.reads()),
        "meshCompatibilityMode": config.mesh_mode,
        "rolloutDurationSecs": config.rollout_seconds,
        "systemInternalTLS": "enabled" if config.internal_tls else "disabled",
        "tagTemplate": config.tag_template,
    }


def _parse_domains(case: Case):
    return {item.name: dict(item.selector) for item in knative_hosts.list_domains(case.reads())}


def _select_domain(case: Case):
    return {"domain": knative_hosts.select_domain(labels_of(case.inputs[-1]), reader=case.reads())}


def _render(case: Case, *, name: str = "", tag: str = "") -> str:
    route = case.inputs[-1]
    return knative_hosts.render_host(
        name or ref_of(route).name,
        ref_of(route).namespace,
        labels=labels_of(route),
        annotations=annotations_of(route),
        reader=case.reads(),
        tag=tag,
    )


def _render_name(case: Case):
    return {"host": _render(case, name=case.get_spec("DomainQuery")["name"])}


def _render_tags(case: Case):
    tags = case.get_spec("DomainQuery")["tags"]
    return {"hostToTag": {_render(case, tag=tag): tag for tag in tags}}


def _list_hosts(case: Case):
    query, route = case.get_spec("DomainQuery"), case.inputs[-1]
    resolved = hosts.resolve(route, query["tag"], case.reads())
    found = (resolved.public,) if query["visibility"] == ingresses.EXTERNAL else resolved.local
    return {"primary": found[0], "hosts": sorted(found)}


def _resolve_visibility(case: Case):
    route, targets = case.inputs[-1], case.get_spec("Route").get("traffic") or ()
    return {
        tag: "ClusterLocal" if hosts.is_private(route, tag, case.reads()) else "ExternalIP"
        for tag in ("", *(target.get("tag", "") for target in targets))
    }


def _expand_hosts(case: Case):
    given = case.get_spec("HostExpansion")["hosts"]
    return {"hosts": list(names.expand_hosts(given, "cluster.local"))}


def _select_tls(case: Case):
    ingress = ingresses.parse(next(obj for obj in case.inputs if obj["kind"] == "Ingress"))
    entries = ingress.select_tls(case.get_spec("TLSQuery")["visibility"])
    return {"tls": msgspec.json.decode(msgspec.json.encode(entries))}


def _insert_probe(case: Case):
    ingress = ingresses.parse(case.inputs[-1])
    for violation in ingress_validation.validate(ingress):
        if violation.path.endswith(".http"):
            raise ingresses.IngressTypeError(*violation)
    # The hash is not compared: it is that of an invalid spec without defaults.
    return {"rules": ingress.with_probe_paths(case.status["hash"]).rules}


COMPUTATIONS = {
    "network-config-": _parse_network,
    "domain-config-": _parse_domains,
    "domain-lookup-": _select_domain,
    "domain-name-": _render_name,
    "all-domains-": _render_tags,
    "domains-for-visibility-": _list_hosts,
    "visibility-": _resolve_visibility,
    "expanded-hosts-": _expand_hosts,
    "tls-for-visibility-": _select_tls,
    "insert-probe-": _insert_probe,
}
