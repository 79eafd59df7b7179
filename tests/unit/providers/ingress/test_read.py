"""Ingresses as their controller evaluates them."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw
from ingressctl.core.table import Hop
from ingressctl.providers.ingress import provider
from tests.unit.providers.objects import get_destination, read, route_request


def path(name: str, value: str, kind: str = "Prefix", port: Any = None) -> dict[str, Any]:
    service = {"name": name, "port": port or {"number": 80}}
    return {"path": value, "pathType": kind, "backend": {"service": service}}


def ingress(
    *paths: dict[str, Any],
    host: str | None = "shop.example.com",
    name: str = "i",
    class_name: str | None = "nginx",
    annotations: dict[str, str] | None = None,
    created: str = "2026-01-01T00:00:00Z",
    default: str = "",
) -> Raw:
    rule = {"http": {"paths": list(paths)}, **({"host": host} if host else {})}
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {
            "name": name,
            "namespace": "shop",
            "creationTimestamp": created,
            "annotations": annotations or {},
        },
        "spec": {
            **({"ingressClassName": class_name} if class_name else {}),
            **(
                {"defaultBackend": {"service": {"name": default, "port": {"number": 80}}}}
                if default
                else {}
            ),
            "rules": [rule] if paths else [],
        },
    }


def test_exact_before_the_longest_prefix_by_element() -> None:
    table = read(
        provider,
        ingress(
            path("root", "/"),
            path("a", "/a"),
            path("ab", "/a/b/"),
            path("exact", "/a/b", "Exact"),
            path("any", "/impl", "ImplementationSpecific"),
        ),
    )

    def at(url: str) -> object:
        return get_destination(route_request(table, "nginx", f"shop.example.com{url}"))

    assert at("/a/b") == "exact"
    assert at("/a/b/c") == "ab"
    assert at("/a/c") == "a"
    assert at("/ab") == "root"
    assert at("/impl/x") == "any"
    assert at("/a/b/") == "ab"


@pytest.mark.parametrize(
    ("pattern", "host", "takes"),
    [
        ("*.example.com", "shop.example.com", True),
        ("*.example.com", "a.shop.example.com", False),  # one label
        ("*.example.com", "example.com", False),
        (None, "whatever.org", True),
        ("Shop.example.com", "SHOP.EXAMPLE.COM:8443", True),
    ],
)
def test_hosts(pattern: str | None, host: str, takes: bool) -> None:
    table = read(provider, ingress(path("m", "/"), host=pattern))
    assert get_destination(route_request(table, "nginx", f"{host}/")) == ("m" if takes else 404)


def test_an_exact_host_hides_a_wildcard() -> None:
    table = read(
        provider,
        ingress(path("wide", "/"), host="*.example.com", name="w"),
        ingress(path("narrow", "/only")),
    )
    assert get_destination(route_request(table, "nginx", "shop.example.com/only")) == "narrow"
    assert get_destination(route_request(table, "nginx", "shop.example.com/")) == 404
    assert get_destination(route_request(table, "nginx", "other.example.com/")) == "wide"


def ingress_class(name: str, *, default: bool) -> Raw:
    key = "ingressclass.kubernetes.io/is-default-class"
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "IngressClass",
        "metadata": {"name": name, "annotations": {key: str(default).lower()}},
    }


def test_the_class_by_field_annotation_and_default() -> None:
    by_field = read(provider, ingress(path("m", "/")))
    assert get_destination(route_request(by_field, "traefik", "shop.example.com/")) == 404
    old = ingress(
        path("m", "/"), class_name=None, annotations={"kubernetes.io/ingress.class": "traefik"}
    )
    assert (
        get_destination(route_request(read(provider, old), "traefik", "shop.example.com/")) == "m"
    )
    bare = ingress(path("m", "/"), class_name=None)
    known = (ingress_class("one", default=False), ingress_class("two", default=True))
    table = read(provider, bare, *known)
    assert get_destination(route_request(table, "two", "shop.example.com/")) == "m"
    assert get_destination(route_request(table, "one", "shop.example.com/")) == 404
    assert (
        get_destination(route_request(read(provider, bare), "anything", "shop.example.com/")) == "m"
    )


def test_default_backend_gets_unmatched_requests() -> None:
    table = read(provider, ingress(path("m", "/m"), default="rest"))
    assert get_destination(route_request(table, "nginx", "shop.example.com/m")) == "m"
    assert get_destination(route_request(table, "nginx", "shop.example.com/x")) == "rest"
    assert get_destination(route_request(table, "nginx", "other.org/")) == 404


@pytest.mark.parametrize(("class_name", "paths"), [("other", [path("m", "/m")]), ("nginx", [])])
def test_default_backend_gets_other_hosts(class_name, paths) -> None:
    table = read(provider, ingress(*paths, class_name=class_name, default="rest"))
    assert get_destination(route_request(table, class_name, "other.org/")) == "rest"


@pytest.mark.parametrize(("class_name", "expected"), [("nginx", 404), ("other", "rest")])
def test_nginx_ignores_the_default_backend_of_a_later_ingress(class_name, expected) -> None:
    first = ingress(path("a", "/a"), name="a", class_name=class_name, created="2026-01-01")
    later = ingress(path("b", "/b"), class_name=class_name, created="2026-01-02", default="rest")
    table = read(provider, first, later)
    assert get_destination(route_request(table, class_name, "shop.example.com/x")) == expected


def test_several_ingresses_of_one_host_are_joined_and_ties_go_to_the_older() -> None:
    table = read(
        provider,
        ingress(path("new", "/"), name="a", created="2026-01-02"),
        ingress(path("old", "/"), path("more", "/more"), name="z", created="2026-01-01"),
    )
    assert get_destination(route_request(table, "nginx", "shop.example.com/")) == "old"
    assert get_destination(route_request(table, "nginx", "shop.example.com/more")) == "more"


def test_named_ports_and_steering_annotations() -> None:
    service = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "m", "namespace": "shop"},
        "spec": {"ports": [{"name": "other", "port": 1}, {"name": "http", "port": 8080}]},
    }
    rewriting = {"nginx.ingress.kubernetes.io/app-root": "/v1"}
    given = ingress(path("m", "/", port={"name": "http"}), annotations=rewriting)
    table = read(provider, service, given)
    answer = route_request(table, "nginx", "shop.example.com/")
    assert isinstance(answer, Hop)
    assert answer.rule.splits[0].port == 8080
    assert [item.code for item in table.findings] == ["IC3304"]
