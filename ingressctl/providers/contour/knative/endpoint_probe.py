"""Build the child KIngress that loads the backends of a new generation into Envoy.

Contour gives Envoy a backend only while a route refers to it, so a route to a new backend can fail
its first requests. The child has a host for each old and new backend. The parent's HTTPProxies
change once the child is Ready, and the child is deleted once the parent is.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.knative import ingresses, names
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress, Visibility
from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.api.switches import Switch
from ingressctl.core.model import ACME_PATH
from ingressctl.core.snapshot import Reader
from ingressctl.providers.contour import http_proxy
from ingressctl.providers.contour.config import ContourConfig
from ingressctl.providers.contour.knative import backends, labels


@dataclass(slots=True)
class _Backend:
    """A Service as its first route uses it, and the visibilities of all its routes."""

    port: int | str
    prefix: str
    rewrite_host: str
    visibilities: set[Visibility] = field(default_factory=set)


def get_ref(ingress: KIngress) -> Ref:
    """Return the reference to the KIngress's child."""
    return Ref(*ingresses.KIND, ingress.namespace, names.build_endpoint_probe_name(ingress.name))


def build(
    ingress: KIngress, previous: Iterable[Raw], config: ContourConfig, reader: Reader
) -> Raw | None:
    """Return the child, given the stored HTTPProxies, or None if no backend can be probed."""
    found = _collect_backends(ingress, previous, config, reader)
    rules = [
        _build_rule(ingress, name, found[name], visibility)
        for name in sorted(found)
        if _can_probe(found[name], reader)
        for visibility in sorted(found[name].visibilities)
    ]
    if not rules:
        return None
    annotations = {**ingress.annotations, labels.ENDPOINT_PROBE: "true"}
    return {
        "apiVersion": ingresses.API_VERSION,
        "kind": "Ingress",
        "metadata": ingress.owner.build_child_metadata(
            get_ref(ingress).name, labels=ingress.labels, annotations=annotations
        ),
        "spec": {"rules": rules, **_build_tls(ingress, rules, config)},
    }


def is_rejected(child: Raw, config: ContourConfig) -> bool:
    """Return whether the child has authorization on a host without TLS, which Contour rejects."""
    if labels.EXTENSION_SERVICE not in annotations_of(child):
        return False
    has_local_host = any(rule.is_local for rule in ingresses.parse_rules(child))
    has_certificate = config.default_secret and not has_local_host
    return not (has_certificate or (child.get("spec") or {}).get("tls"))


def _collect_backends(
    ingress: KIngress, previous: Iterable[Raw], config: ContourConfig, reader: Reader
) -> dict[str, _Backend]:
    found: dict[str, _Backend] = {}
    for rule in ingress.rules:
        for path in rule.paths:
            for split in backends.iter_own_splits(path, reader):
                backend = _Backend(split.service_port, path.path, path.rewrite_host)
                found.setdefault(split.service_name, backend).visibilities.add(rule.visibility)
    for proxy in previous:
        if visibility := _get_visibility(proxy, ingress, config):
            for name, backend in _iter_stored_backends(proxy):
                if name in found or not backends.list_missing((name,), ingress.namespace, reader):
                    found.setdefault(name, backend).visibilities.add(visibility)
    return found


def _get_visibility(proxy: Raw, ingress: KIngress, config: ContourConfig) -> Visibility | None:
    """Return None for an HTTPProxy whose backends need not stay loaded, or must not stay public."""
    if (proxy.get("status") or {}).get("currentStatus") != "valid":
        return None
    ingress_class = http_proxy.get_class(proxy)
    if ingress_class == config.local.ingress_class:
        return CLUSTER_LOCAL
    is_public = ingress_class == config.public.ingress_class
    return EXTERNAL if is_public and ingress.list_hosts(EXTERNAL) else None


def _iter_stored_backends(proxy: Raw) -> Iterator[tuple[str, _Backend]]:
    for route in (proxy.get("spec") or {}).get("routes") or ():
        prefix = "".join(item.get("prefix") or "" for item in route.get("conditions") or ())
        host = dict(http_proxy.read_headers(route)).get("Host", "")
        for service in route.get("services") or ():
            yield str(service.get("name")), _Backend(service.get("port") or 0, prefix, host)


def _can_probe(backend: _Backend, reader: Reader) -> bool:
    """Return whether a backend answers probes.

    An ACME solver does not, and net-contour assumes that of every backend with a path.
    """
    if reader.is_enabled(Switch.CONTOUR_PROBE_PATH_BACKENDS):
        return ACME_PATH not in backend.prefix
    return not backend.prefix


def _build_rule(ingress: KIngress, name: str, backend: _Backend, visibility: Visibility) -> Raw:
    parent = f"gen-{ingress.generation}.{ingress.name}.{ingress.namespace}"
    host = f"{name}.{parent}.{names.CONTOUR_PROBE_DOMAIN}"
    split = ingresses.build_split(ingress.namespace, name, backend.port)
    path = omit_empty(rewriteHost=backend.rewrite_host, splits=[split])
    return ingresses.build_rule([host], visibility, [path])


def _build_tls(ingress: KIngress, rules: list[Raw], config: ContourConfig) -> Raw:
    """Return the child's TLS fields. It uses the parent's certificates if HTTP is redirected."""
    entries = ingress.select_tls(EXTERNAL)
    if not (ingress.is_redirected and (entries or config.default_secret)):
        return {"httpOption": "Enabled"}
    hosts = [host for rule in rules for host in rule["hosts"]]
    tls = [
        omit_empty(
            hosts=hosts, secretName=entry.secret_name, secretNamespace=entry.secret_namespace
        )
        for entry in entries
    ]
    return omit_empty(httpOption="Redirected", tls=tls)
