"""Build the HTTPProxies of a KIngress, one for each host and class."""

import hashlib
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.knative import names
from ingressctl.api.knative.ingresses import CONTOUR_PARENT_LABEL, KIngress, Path, Rule
from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import Raw, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import children
from ingressctl.providers.contour import http_proxy
from ingressctl.providers.contour.config import ContourConfig, Installation
from ingressctl.providers.contour.http_proxy import (
    CLASS_ANNOTATION,
    SAFE_RETRIES,
    build_headers_policy,
)
from ingressctl.providers.contour.knative import backends, labels

RETRIES = 2
_ALL_RETRIES = (
    "cancelled",
    *SAFE_RETRIES,
    "resource-exhausted",
    "retriable-status-codes",
    "reset",
)


class ServedHost(NamedTuple):
    """A host, the Contour that serves it, and the spec of its HTTPProxy."""

    name: str
    installation: Installation
    virtual_host: Raw
    routes: list[Raw]
    permits_http: bool


def list_hosts(ingress: KIngress, config: ContourConfig, reader: Reader) -> list[ServedHost]:
    """Return the hosts with their short forms. Rules that share a host are merged in order."""
    hosts: dict[tuple[str, str], ServedHost] = {}
    for rule in ingress.with_probe_paths().rules:
        permits_http = rule.is_local or ingress.http_option == "Enabled"
        routes = [_build_route(ingress, path, permits_http, config, reader) for path in rule.paths]
        for name, installation in _expand_hosts(rule, config, reader.settings.cluster_domain):
            virtual_host = _build_virtual_host(ingress, rule, name, config)
            new = ServedHost(name, installation, virtual_host, [], permits_http)
            host = hosts.setdefault((name, installation.ingress_class), new)
            taken = [route.get("conditions") for route in host.routes]
            host.routes.extend(route for route in routes if route.get("conditions") not in taken)
    return list(hosts.values())


def build_all(
    ingress: KIngress, hosts: Iterable[ServedHost], stored: Iterable[Raw], reader: Reader
) -> list[Raw]:
    """Return the HTTPProxies. A stored one keeps its name, whichever version chose it."""
    known = {_identify(labels_of(proxy)): ref_of(proxy).name for proxy in stored}
    inherited = (
        route_labels.select(ingress.labels) if reader.is_enabled(Switch.LABEL_ROUTES) else {}
    )
    return [_build_proxy(ingress, host, known, inherited) for host in hosts]


def _identify(values: Raw) -> tuple[object, object]:
    return values.get(labels.DOMAIN_HASH), values.get(CLASS_ANNOTATION)


def _expand_hosts(
    rule: Rule, config: ContourConfig, domain: str
) -> Iterator[tuple[str, Installation]]:
    for host in (host.lower() for host in rule.hosts if host != "*"):
        installation = config.select(is_local=rule.is_local or host.endswith(domain))
        yield from ((name, installation) for name in names.expand_hosts((host,), domain))


def _build_proxy(
    ingress: KIngress, host: ServedHost, known: dict[tuple[object, object], str], inherited: Raw
) -> Raw:
    ingress_class = host.installation.ingress_class
    marks = {
        **inherited,
        labels.GENERATION: str(ingress.generation),
        CONTOUR_PARENT_LABEL: ingress.name,
        labels.DOMAIN_HASH: hashlib.sha1(host.name.encode(), usedforsecurity=False).hexdigest(),
        CLASS_ANNOTATION: ingress_class,
    }
    name = known.get(_identify(marks)) or names.build_child_name(
        f"{ingress.name}-{ingress_class}-", children.to_object_name(host.name)
    )
    annotations = {**ingress.annotations, CLASS_ANNOTATION: ingress_class}
    return {
        "apiVersion": http_proxy.API_VERSION,
        "kind": "HTTPProxy",
        "metadata": ingress.owner.build_child_metadata(name, labels=marks, annotations=annotations),
        "spec": {"virtualhost": host.virtual_host, "routes": host.routes},
    }


def _build_virtual_host(ingress: KIngress, rule: Rule, host: str, config: ContourConfig) -> Raw:
    """Build the `virtualhost` of an HTTPProxy.

    The default certificate and the CORS policy apply to public rules only.
    """
    own = (entry for entry in reversed(ingress.tls) if host in entry.hosts)
    secrets = (f"{entry.secret_namespace}/{entry.secret_name}" for entry in own)
    extension = omit_empty(
        name=ingress.annotations.get(labels.EXTENSION_SERVICE),
        namespace=ingress.annotations.get(labels.EXTENSION_NAMESPACE),
    )
    return omit_empty(
        fqdn=host,
        tls=omit_empty(secretName=next(secrets, not rule.is_local and config.default_secret)),
        corsPolicy=not rule.is_local and config.cors,
        authorization="name" in extension and {"extensionRef": extension},
    )


def _build_route(
    ingress: KIngress, path: Path, permits_http: bool, config: ContourConfig, reader: Reader
) -> Raw:
    headers = {**path.append_headers, **omit_empty(Host=path.rewrite_host)}
    retry_on = SAFE_RETRIES if reader.is_enabled(Switch.CONTOUR_SAFE_RETRIES) else _ALL_RETRIES
    is_exempt = backends.is_challenge(path) and reader.is_enabled(Switch.CONTOUR_SPARE_ACME_PATHS)
    return {
        **omit_empty(conditions=_build_conditions(path), permitInsecure=permits_http or is_exempt),
        "services": [backends.build(ingress, path, split, reader) for split in path.splits],
        "requestHeadersPolicy": build_headers_policy(headers.items()),
        "timeoutPolicy": {"response": config.response_timeout, "idle": config.idle_timeout},
        "retryPolicy": {"count": RETRIES, "retryOn": list(retry_on)},
        "enableWebsockets": True,
    }


def _build_conditions(path: Path) -> list[dict[str, Any]]:
    """Build the path and header conditions of a route.

    An empty exact value becomes a regex, because Contour would ignore it and so widen the match.
    """
    conditions: list[dict[str, Any]] = [{"prefix": path.path}] if path.path else []
    for name in sorted(path.headers, reverse=True):
        value = omit_empty(exact=path.headers[name].exact) or {"regex": "^$"}
        conditions.append({"header": {"name": name, **value}})
    return conditions
