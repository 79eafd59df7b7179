"""A real Envoy serves requests with the generated xDS resources."""

import pytest

from ingressctl.core.model import External, RewriteHost, WeightedBackend
from tests.envoy import route_builders
from tests.envoy.rig import Rig
from tests.envoy.spoofed_headers import SPOOFED


async def test_hosts_in_any_spelling_reach_the_model_unchanged(rig: Rig) -> None:
    """Case, port, a trailing dot and `.localhost` do not affect matching."""
    await rig.serve(
        route_builders.route("m", route_builders.group("m.ns.example.com", route_builders.to("m")))
    )
    for host in (
        "m.ns.example.com",
        "m.ns.example.com:8080",
        "M.NS.Example.COM",
        "M.ns.example.com:443",
        "m.ns.example.com.localhost",
        "m.ns.example.com.localhost:8080",
        "m.ns.example.com.",
    ):
        status, seen = await rig.get("/v1/models/m", host)
        assert (status, seen.get("host")) == (200, host)
    assert (await rig.get("/", "other.example.com"))[0] == 404
    assert not rig.refusals


async def test_exact_host_wins_over_the_longest_wildcard(rig: Rig) -> None:
    """An exact host wins even if none of its rules matches."""
    table = await rig.serve(
        route_builders.route(
            "a",
            route_builders.group(
                "a.example.com", route_builders.to("a", matches=route_builders.prefix_match("/a"))
            ),
        ),
        route_builders.route("w", route_builders.group("*.example.com", route_builders.to("w"))),
        route_builders.route(
            "d", route_builders.group("*.deep.example.com", route_builders.to("d"))
        ),
        route_builders.route("all", route_builders.group("*", route_builders.to("all"))),
    )
    for host, service in {
        "b.example.com": "w",
        "B.Example.com:80": "w",
        "x.y.example.com": "w",
        "x.deep.example.com": "d",
        "other.org": "all",
    }.items():
        status, seen = await rig.get("/", host)
        assert (status, seen.get("service"), seen.get("host")) == (200, service, host)
    assert (await rig.get("/", "a.example.com"))[0] == 404
    assert (await rig.get("/a/b", "a.example.com"))[1]["service"] == "a"
    assert {host for item in table.hosts for host in item.hosts} == {
        "a.example.com",
        "*.example.com",
        "*.deep.example.com",
        "*",
    }


async def test_a_hop_through_the_local_gateway_is_served(rig: Rig) -> None:
    """Knative mode: the Host is rewritten and the local gateway's own rules decide."""
    inner = "m-predictor.ns.svc.cluster.local"
    hop = WeightedBackend(
        External("knative-local-gateway.istio-system.svc.cluster.local", route_builders.LOCAL.name),
        80,
    )
    first = route_builders.rule("predict", hop, filters=(RewriteHost(inner),))
    await rig.serve(
        route_builders.route("m", route_builders.group("m.ns.example.com", first)),
        route_builders.route(
            "m-predictor",
            route_builders.group(
                inner,
                route_builders.rule(
                    "split",
                    route_builders.split("m-00001", 50),
                    route_builders.split("m-00002", 50),
                ),
                entry=route_builders.LOCAL,
            ),
        ),
    )
    seen = [await rig.get("/", "M.ns.example.com") for _ in range(60)]
    assert {status for status, _ in seen} == {200}
    assert {body["service"] for _, body in seen} == {"m-00001", "m-00002"}
    assert {body["host"] for _, body in seen} == {inner}
    assert "x-ingressctl-entry" not in seen[0][1]["headers"]
    assert (await rig.get("/", inner))[0] == 404, "a private host must not be public"


@pytest.mark.parametrize("path", ["/b/../a/x", "/b/%2e%2e/a/x", "/b/.%2E/a/x"])
async def test_dots_are_resolved_before_routing(rig: Rig, path: str) -> None:
    """A path is matched and forwarded in one and the same form."""
    await rig.serve(
        route_builders.route(
            "m",
            route_builders.group(
                "m.example.com",
                route_builders.to("a", matches=route_builders.prefix_match("/a")),
                route_builders.to("b", matches=route_builders.prefix_match("/b")),
            ),
        )
    )
    status, seen = await rig.get(path, "m.example.com")
    assert (status, seen["service"], seen["path"]) == (200, "a", "/a/x")


async def test_encoded_slashes_stay_part_of_their_element(rig: Rig) -> None:
    """A model's name may contain %2F, which must not separate or escape a path segment."""
    await rig.serve(
        route_builders.route(
            "m",
            route_builders.group(
                "m.example.com",
                route_builders.to("a", matches=route_builders.prefix_match("/a")),
                route_builders.to("b", matches=route_builders.prefix_match("/b")),
            ),
        )
    )
    for path in ("/b/org%2Fmodel", "/b/..%2Fa", "/b/%2e%2e%2Fa"):
        status, seen = await rig.get(path, "m.example.com")
        assert (status, seen["service"]) == (200, "b")
    assert (await rig.get("/b%2Fa", "m.example.com"))[0] == 404


async def test_orders_to_envoy_are_not_taken_from_clients(rig: Rig) -> None:
    """Spoofed x-envoy headers change neither target nor time limit."""
    await rig.serve(
        route_builders.route("m", route_builders.group("m.example.com", route_builders.to("m")))
    )
    assert (await rig.get("/events?count=2&every=0.2", "m.example.com", **SPOOFED))[0] == 200
    _, seen = await rig.get("/", "m.example.com", **SPOOFED)
    left = {name: value for name, value in seen["headers"].items() if name.startswith("x-envoy")}
    assert left == {
        "x-envoy-original-dst-host": "127.0.0.1:1",
        "x-envoy-external-address": "127.0.0.1",
    }
