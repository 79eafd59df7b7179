"""Run knative-domains. ingressctl words these errors itself, so their text is not compared."""

from __future__ import annotations

import msgspec

from ingressctl.api.knative import ingress_validation, ingresses, names, network_config
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import annotations_of, labels_of, ref_of
from ingressctl.core import knative_hosts, naming
from ingressctl.sources.knative import traffic
from tests.cases import comparison
from tests.cases.knative.case import Case

SKIPPED = {
    "domainmapping-.*": "not implemented: there is no DomainMapping reconciler",
    "hosts-per-visibility-.*": "left out: an upstream helper; the kingress suites cover its effect",
}
NETWORK_FIELDS = {
    "domainTemplate": "domain_template",
    "tagTemplate": "tag_template",
    "defaultExternalScheme": "scheme",
    "externalDomainTLS": "tls",
}
"""The settings that determine hosts and URLs. The others are not compared."""


def evaluate(case: Case) -> list[str]:
    compute = next(one for prefix, one in COMPUTATIONS.items() if case.name.startswith(prefix))
    try:
        actual = compute(case)
    except (ConfigError, naming.NameFault, ingresses.IngressTypeError) as error:
        return [] if case.error else [f"unexpected error: {error}"]
    if case.error:
        return [f"expected an error: {case.error['match']}"]
    return comparison.diff_values(actual, _select_expected(case), "spec")


def _select_expected(case: Case):
    kind, spec = case.expected[-1]["kind"], case.expected[-1]["spec"]
    if kind == "NetworkConfig":
        return {key: spec[key] for key in NETWORK_FIELDS}
    if kind == "DomainConfig":
        return {domain: entry["selector"] for domain, entry in spec.items()}
    if kind == "Ingress":
        return {"rules": ingresses.parse(case.expected[-1]).rules}
    return spec


def _parse_network(case: Case):
    data = case.get_config("config-network")
    network_config.validate_network(data)
    config = network_config.parse_network(network_config.to_pairs(data))
    return {key: getattr(config, name) for key, name in NETWORK_FIELDS.items()}


def _parse_domains(case: Case):
    data = network_config.to_pairs(case.get_config("config-domain"))
    return {one.name: dict(one.selector) for one in network_config.parse_domains(data)}


def _select_domain(case: Case):
    return {"domain": knative_hosts.select_domain(labels_of(case.inputs[-1]), reads=case.reads())}


def _render(case: Case, *, name: str = "", tag: str = "") -> str:
    route = case.inputs[-1]
    return knative_hosts.render_host(
        name or ref_of(route).name,
        ref_of(route).namespace,
        labels=labels_of(route),
        annotations=annotations_of(route),
        reads=case.reads(),
        tag=tag,
    )


def _render_name(case: Case):
    return {"host": _render(case, name=case.get_spec("DomainQuery")["name"])}


def _render_tags(case: Case):
    tags = case.get_spec("DomainQuery")["tags"]
    return {"hostToTag": {_render(case, tag=tag): tag for tag in tags}}


def _list_hosts(case: Case):
    query, ref = case.get_spec("DomainQuery"), ref_of(case.inputs[-1])
    if query["visibility"] == ingresses.EXTERNAL:
        hosts = (_render(case, tag=query["tag"]),)
    else:
        reads = case.reads()
        hosts = knative_hosts.list_local_hosts(
            ref.name, ref.namespace, reads=reads, tag=query["tag"]
        )
    return {"primary": hosts[0], "hosts": sorted(hosts)}


def _resolve_visibility(case: Case):
    route, targets = case.inputs[-1], case.get_spec("Route").get("traffic") or ()
    return {
        tag: "ClusterLocal" if traffic.is_private(route, tag, reads=case.reads()) else "ExternalIP"
        for tag in ("", *(target.get("tag", "") for target in targets))
    }


def _expand_hosts(case: Case):
    hosts = case.get_spec("HostExpansion")["hosts"]
    return {"hosts": list(names.expand_hosts(hosts, "cluster.local"))}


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
