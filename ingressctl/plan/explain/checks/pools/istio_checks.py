"""Check for the ways in which Istio fails to reach a picker, or calls the wrong one.

istiod keeps one picker for each rule name of a listener's hostname. Istio 1.32 and some patches
give each backend its own. Without istiod in the input, the older behavior is assumed.
"""

import re
from collections import defaultdict
from collections.abc import Container, Iterator

from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.inference_pools import Pool
from ingressctl.api.kserve import releases, upstream
from ingressctl.api.refs import Raw, Ref, controller_of, labels_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT, HTTP_ROUTE
from ingressctl.core.naming import internal_host
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_age_key, get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.explain import pool_members
from ingressctl.plan.explain.checks import authorization
from ingressctl.plan.explain.checks.pools import uses
from ingressctl.plan.routing import pod_templates
from ingressctl.providers.gateway_api import route_rules
from ingressctl.providers.istio import gateways, mesh

_VERSION = re.compile(r"v?(\d{1,4})\.(\d{1,4})\.(\d{1,4})")
_FIRST_FIXED: dict[tuple[int, ...], tuple[int, ...]] = {
    (1, 29): (1, 29, 9),
    (1, 30): (1, 30, 6),
    (1, 31): (1, 31, 2),
}
"""For the minor versions before 1.32, the first patch that keeps a picker for each backend."""
_UPGRADE = "upgrade to Istio 1.32, which keeps a picker for each backend"
_SKIP_VERIFY = "trafficPolicy.tls: {mode: SIMPLE, insecureSkipVerify: true}"


def check_tls(pool: Pool, entry: str, reader: Reader) -> Iterator[Finding]:
    """Report a mismatch between the TLS settings of Istio and of a pool's endpoint picker.

    The stock pickers serve TLS with a self-signed certificate, but Istio sends plain text.
    """
    if pool.picker is None or not reader.exists(pool.picker):
        return
    host = internal_host(pool.picker.name, pool.ref.namespace, reader.settings.cluster_domain)
    rule = _find_rule(host, pool, entry, reader)
    tls = mesh.get_tls(rule or {}, pool.picker_port) or {}
    pickers = pool_members.list_pickers(pool.picker, reader)
    values = [pod_templates.get_flag(picker, "secure-serving") or "" for picker in pickers]
    is_plain = any(value.lower() in ("false", "f", "0") for value in values)
    has_certificate = any(pod_templates.get_flag(picker, "cert-path") for picker in pickers)
    is_sent = tls.get("mode") in ("SIMPLE", "MUTUAL")
    is_verified = not any(map(tls.get, ("insecureSkipVerify", "caCertificates", "credentialName")))
    name = ref_of(rule) if rule else None
    if is_plain and is_sent:
        problem = f"serves plain text, but {name} makes Istio use TLS"
        remedy = "remove the tls setting of that rule, or the picker's --secure-serving=false"
    elif not (is_plain or is_sent):
        problem = "serves TLS by default, but no DestinationRule makes Istio use it"
        remedy = (
            f"set {_SKIP_VERIFY} in {name or f'a DestinationRule for host {host}'}, or start the "
            "picker with --secure-serving=false"
        )
    elif is_sent and is_verified and not has_certificate:
        problem = f"has a self-signed certificate, which {name} does not trust"
        remedy = f"set {_SKIP_VERIFY} in that rule"
    else:
        return
    yield Finding.of(
        codes.PICKER_TLS_MISMATCH,
        *uses.with_owners(reader, pool.ref, *filter(None, (name,))),
        pool=str(pool.ref),
        problem=problem,
        remedy=remedy,
    ).lower_if(not pickers or any("{{" in value for value in values))


def is_judged(rule: Raw, pool: Pool, entry: str, reader: Reader) -> bool:
    """Return whether a rule applies to a pool's picker alone, and `check_tls` knows its pods."""
    if pool.picker is None or not pool_members.list_pickers(pool.picker, reader):
        return False
    host = internal_host(pool.picker.name, pool.ref.namespace, reader.settings.cluster_domain)
    used = _find_rule(host, pool, entry, reader)
    written = gateways.qualify_host(str(get_spec(rule).get("host")), ref_of(rule).namespace, reader)
    return used is not None and (ref_of(used), host) == (ref_of(rule), written)


def _find_rule(host: str, pool: Pool, entry: str, reader: Reader) -> Raw | None:
    caller = entry.partition("/")[0]
    pods = authorization.find_gateway_pods(entry, reader)
    return mesh.find_destination_rule(host, pool.ref.namespace, caller, pods, reader)


def has_picker_per_backend(reader: Reader) -> bool:
    """Return whether the snapshot has istiod, and all its revisions have that fix."""
    found = [obj for obj in reader.list(DEPLOYMENT) if ref_of(obj).name.startswith("istiod")]
    versions = list(map(_read_version, found))
    return bool(versions) and all(
        version >= _FIRST_FIXED.get(version[:2], (1, 32)) for version in versions
    )


def _read_version(istiod: Raw) -> tuple[int, ...]:
    """Return the version in the image's tag, or else in the label, or nothing."""
    containers = get_list(get_mapping(istiod, "spec", "template", "spec"), "containers")
    tags = (
        str(get_mapping(container).get("image")).partition("@")[0].rpartition(":")[2]
        for container in containers
    )
    for text in (*tags, str(labels_of(istiod).get("app.kubernetes.io/version"))):
        if found := _VERSION.match(text):
            return tuple(map(int, found.groups()))
    return ()


def check_backends(route: Raw, reader: Reader) -> Iterator[Finding]:
    """Report the first rule in which a pool is not the only backend."""
    ref = ref_of(route)
    for index, rule in enumerate(route_rules.list_specs(route)):
        *others, last = uses.list_backends(rule, route) or (ref,)
        pools = [backend for backend in (*others, last) if uses.is_pool(backend)]
        if pools and set(others) - {last}:
            effect = (
                f"the picker of {last} handles all its requests, and they all get 503 while that "
                "pool has no pod"
                if uses.is_pool(last)
                else f"no picker runs for {pools[0]}"
            )
            yield Finding.of(
                codes.PICKER_SHARED,
                *uses.with_owners(reader, ref, *pools),
                path=f"spec.rules[{index}].backendRefs",
                text=f"a rule of {ref} has several backends, and Istio uses only the last one's "
                f"picker: {effect}",
                remedy=f"{_UPGRADE}, or give only one backend of the rule a weight",
            )
            return


def check_rule_names(entries: Container[str], reader: Reader) -> Iterator[Finding]:
    """Report the routes of these Gateways that get the picker of another route's rule."""
    by_name: dict[tuple[str, ...], list[tuple[Raw, Ref]]] = defaultdict(list)
    for route in sorted(reader.list(HTTP_ROUTE), key=get_age_key):
        named = [
            (rule["name"], found[-1])
            for rule in route_rules.list_specs(route)
            if rule.get("name") and (found := uses.list_backends(rule, route))
        ]
        for attached in uses.iter_attachments(route, reader) if named else ():
            for host in get_spec(route).get("hostnames") or ("*",):
                for name, backend in named if attached.entry in entries else ():
                    by_name[attached.entry, attached.listener, host, name].append((route, backend))
    reported: set[Ref] = set()
    for (entry, *_, name), rules in by_name.items():
        youngest = next((named for named in reversed(rules) if uses.is_pool(named[1])), None)
        for route, backend in rules:
            if youngest and backend != youngest[1] and ref_of(route) not in reported:
                reported.add(ref_of(route))
                yield _report_name_clash((route, backend), youngest, name, entry, reader)


def _report_name_clash(
    loser: tuple[Raw, Ref], winner: tuple[Raw, Ref], name: str, entry: str, reader: Reader
) -> Finding:
    route, other = ref_of(loser[0]), ref_of(winner[0])
    rename = "remove the rule names or make them unique"
    if controller_of(loser[0]):
        settings = upstream.load_settings(releases.find(reader.settings.kserve_release))
        if settings.has_field("ingress", "routeRuleNaming"):
            rename = "set ingress.routeRuleNaming to unique in inferenceservice-config"
        else:
            rename = "remove the rule names in KServe's route preset or make them unique"
    return Finding.of(
        codes.PICKER_SHARED,
        *uses.with_owners(reader, route, other, loser[1]),
        text=f"{route} and {other} both have a rule named {name} at Gateway {entry}, so Istio "
        f"sends the requests of both to the picker of {winner[1]}, and they all get 503 while that "
        "pool has no pod",
        remedy=f"{rename}, give each route a listener of its own, or {_UPGRADE}",
    )
