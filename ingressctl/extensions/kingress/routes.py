"""Convert a KIngress to the provider-neutral route model."""

from collections.abc import Iterator, Mapping

from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.refs import Ref
from ingressctl.core import model
from ingressctl.core.snapshot import Reader


def build_route(
    ingress: KIngress,
    *,
    public: tuple[model.GatewayRef, ...],
    local: tuple[model.GatewayRef, ...],
    reader: Reader,
) -> model.Route:
    """Return a route with one group per rule and one rule per path, in the same order.

    Pass ``ingress.with_probe_paths()`` to include the probe rules. Each group binds to the `public`
    or the `local` gateways, and a rule whose visibility has no gateway is left out.
    """
    groups = tuple(
        _build_group(rule, number, entries, reader)
        for number, rule in enumerate(ingress.rules)
        if (entries := local if rule.is_local else public)
    )
    return model.Route(
        ingress.owner.ref,
        ingress.owner,
        groups,
        labels=tuple(ingress.labels.items()),
        annotations=tuple(ingress.annotations.items()),
        tls=tuple(
            model.Tls(tls.hosts, tls.secret_name, tls.secret_namespace) for tls in ingress.tls
        ),
        https_redirect=ingress.is_redirected,
    )


def get_service_ref(split: ingresses.Split) -> Ref:
    """Return the reference to a backend's Service."""
    return Ref("", "Service", split.service_namespace, split.service_name)


def resolve_port(split: ingresses.Split, reader: Reader) -> int:
    """Return a backend's port number, or 0 if its Service has no port of that name."""
    if isinstance(split.service_port, int):
        return split.service_port
    ports = ((reader.get(get_service_ref(split)) or {}).get("spec") or {}).get("ports") or ()
    return next(
        (port.get("port", 0) for port in ports if port.get("name") == split.service_port), 0
    )


def _build_group(
    rule: ingresses.Rule, number: int, entries: tuple[model.GatewayRef, ...], reader: Reader
) -> model.HostGroup:
    reach: model.Visibility = "local" if rule.is_local else "public"
    hosts = tuple(
        model.Host(name, "wildcard" if name.startswith("*") else "exact", reach)
        for name in rule.hosts or ("*",)
    )
    rules = tuple(_build_rule(path, index, reader) for index, path in enumerate(rule.paths))
    return model.HostGroup(hosts, entries, rules, suffix=f"-{number}")


def _build_rule(path: ingresses.Path, index: int, reader: Reader) -> model.Rule:
    match = model.Match(
        model.PathMatch("prefix", path.path) if path.path else None,
        tuple(
            model.HeaderMatch(name, "exact", path.headers[name].exact)
            for name in sorted(path.headers)
        ),
    )
    splits = tuple(
        model.WeightedBackend(
            model.Service(split.service_namespace, split.service_name),
            resolve_port(split, reader),
            split.percent,
            _sort_headers(split.append_headers),
            role="revision",
        )
        for split in path.splits
    )
    name = f"{'probe' if ingresses.is_probe_path(path) else 'path'}-{index}"
    filters = tuple(_build_filters(path))
    return model.Rule(name, splits, (match,), filters, model.NO_TIMEOUT, model.Retries())


def _build_filters(path: ingresses.Path) -> Iterator[model.Filter]:
    if path.append_headers:
        yield model.SetHeaders(_sort_headers(path.append_headers))
    if path.rewrite_host:
        yield model.RewriteHost(path.rewrite_host)


def _sort_headers(headers: Mapping[str, str]) -> model.Pairs:
    return tuple(sorted(headers.items()))
