"""Compare the xDS resources for a KIngress with the route table that Kourier builds.

Both sides are reduced to what affects traffic. Resource names are not compared, and backends that
get 0% are dropped. Kourier has separate route tables for TLS. Ours serve every host over any TLS
connection, so the hosts compared are those that have a certificate or are in Kourier's table.
"""

import base64
from collections.abc import Iterator
from dataclasses import replace

from cryptography import x509

from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import SECRET
from ingressctl.core.model import External
from ingressctl.extensions.kingress.adapter import TranslationError
from ingressctl.providers.envoy import config_dump, names, snapshot
from ingressctl.providers.envoy.gateway_config import GatewayConfig
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.providers.envoy.upstream.service_discovery import (
    ENDPOINT_SLICE,
    EndpointSliceResolver,
)
from tests import tls
from tests.cases import comparison
from tests.cases.kingress import runner

LEFT_OUT: dict[str, str] = {}

FLAGS = GatewayOptions(internal_port=8082, https_port=8443, internal_https_port=8444)
SIDES = {"external": names.PUBLIC, "local": names.LOCAL}
PLACEHOLDER_KEY = base64.b64encode(b"PLACEHOLDER").decode()
AUTHORITY = tls.Authority()


def evaluate(case: runner.Case) -> list[str]:
    case.objects = [_replace_placeholder_key(obj) for obj in case.objects]
    case.settings = replace(
        case.settings,
        listed=frozenset({SECRET, ENDPOINT_SLICE}),
        ignore_http_option="KOURIER_HTTPOPTION_DISABLED=true" in case.run.case.get("notes", ""),
    )
    try:
        routes = runner.translate(case).routes
    except TranslationError as error:
        return runner.check_error(case, str(error))
    expected = case.expected_extras.get("RouteTable")
    if not (expected and routes):
        mismatch = ["one side skips the KIngress"] if expected or routes else []
        return [*mismatch, *runner.check_error(case, "")]
    has_probes = HASH_HEADER in case.run.expect["expected"]
    expected = _normalize(expected)
    actual = _Resources(case, routes).describe(has_probes, expected["tables"])
    return list(comparison.diff_values(actual, expected, "RouteTable"))


def _replace_placeholder_key(obj):
    """The cases have no private keys, so give each valid certificate a new key pair."""
    data = obj.get("data") or {}
    if obj["kind"] != "Secret" or data.get("tls.key") != PLACEHOLDER_KEY:
        return obj
    try:
        x509.load_pem_x509_certificate(tls.get_chain(obj))
    except ValueError:
        return obj
    return {**obj, "data": {**data, **AUTHORITY.issue_secret("", "")["data"]}}


def _normalize(table):
    tables = {
        side: {host["domains"][0]: _normalize_host(host) for host in hosts}
        for side, hosts in table["tables"].items()
    }
    clusters = {cluster["name"]: cluster for cluster in table["clusters"]}
    for cluster in clusters.values():
        if upstream := cluster.get("upstreamTLS"):
            upstream.pop("trustedCA", None)
            upstream["alpn"] = list(filter(None, upstream.get("alpn", ())))
    sni = {
        side: {
            host: entry["secret"]
            for entry in entries
            for host in entry["hosts"]
            if host in tables[f"{side}TLS"]
        }
        for side, entries in table["sni"].items()
    }
    return {"tables": tables, "clusters": clusters, "sni": sni}


def _normalize_host(host):
    routes = [
        {key: value for key, value in route.items() if key != "name"} for route in host["routes"]
    ]
    for route in routes:
        if headers := route["match"].pop("headers", None):
            route["match"]["headers"] = {name.lower(): value for name, value in headers.items()}
        if "clusters" in route:
            route["clusters"] = [cluster for cluster in route["clusters"] if cluster["weight"]]
        if "perFilter" in route:
            route["perFilter"] = _describe_authorization(route["perFilter"])
    return {"routes": routes, "perFilter": _describe_authorization(host.get("perFilter", {}))}


def _describe_authorization(filters):
    config = filters.get(names.AUTHZ_FILTER, {})
    settings = config.get("checkSettings") or config.get("check_settings") or {}
    return "disabled" if config.get("disabled") else next(iter(settings.values()), None)


class _Resources:
    """The xDS resources of one KIngress, described in the format of the cases."""

    def __init__(self, case, routes):
        world = case.reads().snapshot
        builder = snapshot.SnapshotBuilder(EndpointSliceResolver.of(world), 8080)
        builder.configure(GatewayConfig(FLAGS, case.settings).load(world), world)
        builder.update({routes[0].owner.ref: routes})
        self._objects = case.objects
        self._dump = {
            (item["@type"], item.get("name") or item["cluster_name"]): item
            for item in config_dump.dump_resources(builder.resources)
        }

    def describe(self, has_probes, expected_tables):
        tables, sni = {}, {}
        for side, listener in SIDES.items():
            hosts = dict(self._iter_hosts(listener))
            sni[side] = dict(self._iter_server_names(listener))
            compared = {*sni[side], *expected_tables[f"{side}TLS"]}
            secure = {name: host for name, host in hosts.items() if name in compared}
            for key, scheme, chosen in ((side, "http", hosts), (f"{side}TLS", "https", secure)):
                tables[key] = {
                    name: self._describe_host(host, scheme, has_probes)
                    for name, host in chosen.items()
                }
        clusters = map(self._describe_cluster, self._list(names.CLUSTER))
        used = {cluster["name"]: cluster for cluster in clusters if cluster["name"]}
        return {"tables": tables, "clusters": used, "sni": sni}

    def _list(self, kind, prefix=""):
        return [
            one for key, one in self._dump.items() if key[0] == kind and key[1].startswith(prefix)
        ]

    def _iter_hosts(self, listener):
        for table in self._list(names.ROUTES, f"{listener}/"):
            yield from ((host["name"], host) for host in table["virtual_hosts"])

    def _iter_server_names(self, listener):
        secrets = {
            obj["data"]["tls.crt"]: "/".join(ref_of(obj)[2:])
            for obj in self._objects
            if obj["kind"] == "Secret" and "tls.crt" in (obj.get("data") or {})
        }
        for secret in self._list(names.SECRET, f"{listener}/"):
            chain = secret["tls_certificate"]["certificate_chain"]["inline_bytes"]
            yield secret["name"].partition("/")[2], secrets[chain]

    def _describe_host(self, host, scheme, has_probes):
        return {
            "routes": list(self._iter_routes(host["routes"], scheme, has_probes)),
            "perFilter": _describe_authorization(host.get("typed_per_filter_config", {})),
        }

    def _iter_routes(self, routes, scheme, has_probes) -> Iterator[dict]:
        """Yield the routes that a request with this scheme can reach."""
        redirected = []
        for route in routes:
            if route["name"] == names.NO_RULE or "priority" in route.get("route", {}):
                continue  # Kourier has no final 404 route, and no copies for uploads
            matchers = route["match"].get("headers", ())
            headers = {item["name"]: item["string_match"]["exact"] for item in matchers}
            if headers.pop("x-forwarded-proto", scheme) != scheme:
                continue
            match = {"prefix": route["match"]["prefix"], "headers": headers}
            if match in redirected or (HASH_HEADER.lower() in headers and not has_probes):
                continue
            if "redirect" in route:
                redirected.append(match)
            yield {"match": _drop_empty(match), **self._describe_action(route)}

    def _describe_action(self, route):
        if "redirect" in route:
            return {"redirect": {"https": route["redirect"]["scheme_redirect"] == "https"}}
        action = route["route"]
        single = [{"name": action.get("cluster"), "weight": 100}]
        manager = self._dump[names.LISTENER, names.PUBLIC]["filter_chains"][0]["filters"][0]
        upgrades = manager["typed_config"]["upgrade_configs"]
        described = {
            "clusters": [
                _drop_empty(
                    {
                        **_describe_headers(cluster),
                        "name": self._name(cluster),
                        "weight": cluster["weight"],
                    }
                )
                for cluster in action.get("weighted_clusters", {}).get("clusters", single)
            ],
            "rewriteHost": action.get("host_rewrite_literal"),
            "timeout": action["timeout"],
            "upgrades": [upgrade["upgrade_type"] for upgrade in upgrades],
            "perFilter": _describe_authorization(route.get("typed_per_filter_config", {})),
        }
        return _drop_empty({**described, **_describe_headers(route)})

    def _name(self, cluster):
        """Return the Service behind a cluster, or None for the authorization service."""
        target = names.parse_upstream(cluster["name"]).target
        if not isinstance(target, External):
            return f"{target.namespace}/{target.name}"
        aliases = (o for o in self._objects if o.get("spec", {}).get("externalName") == target.host)
        return next(("/".join(ref_of(obj)[2:]) for obj in aliases), None)

    def _describe_cluster(self, cluster):
        load = cluster.get("load_assignment") or self._dump[names.ENDPOINTS, cluster["name"]]
        sockets = (
            endpoint["endpoint"]["address"]["socket_address"]
            for endpoint in load["endpoints"][0].get("lb_endpoints", ())
        )
        (protocol,) = cluster["typed_extension_protocol_options"].values()
        described = {
            "name": self._name(cluster),
            "type": "STATIC" if cluster["type"] == "EDS" else cluster["type"],
            "connectTimeout": cluster["connect_timeout"],
            "http2": "http2_protocol_options" in protocol["explicit_http_config"],
            "endpoints": [
                {"address": one["address"], "port": one["port_value"]}
                for one in sorted(sockets, key=lambda item: item["address"])
            ],
        }
        if socket := cluster.get("transport_socket"):
            described["upstreamTLS"] = _describe_tls(socket["typed_config"]["common_tls_context"])
        return described


def _describe_tls(context):
    validation = context["combined_validation_context"]["default_validation_context"]
    alt_names = validation["match_typed_subject_alt_names"]
    return {
        "alpn": context.get("alpn_protocols", []),
        "minVersion": context["tls_params"]["tls_minimum_protocol_version"],
        "maxVersion": context["tls_params"]["tls_maximum_protocol_version"],
        "subjectAltNames": [name["matcher"]["exact"] for name in alt_names],
    }


def _describe_headers(holder):
    headers = (option["header"] for option in holder.get("request_headers_to_add", ()))
    return {"setHeaders": {header["key"]: header.get("value", "") for header in headers}}


def _drop_empty(fields):
    return {key: value for key, value in fields.items() if value}
