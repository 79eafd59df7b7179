"""No host, path, tag or header reaches a protected service without its credentials.

Random manifests go through the reconcilers to a real Envoy. The names of the protected objects
contain "locked", and so do those of their backends, which report their name in each response.
"""

import random
from collections import Counter

import pytest

from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.model import ACME_PATH
from ingressctl.providers.envoy import names
from tests import tiers
from tests.access import builders
from tests.access.builders import KEYS, NAMESPACE, POD
from tests.properties import exposure_objects as exposure

TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
KINDS = ("standard", "serverless", "graph", "kgraph", "app")
SIGNER = builders.Signer()


def build_owner(kind, name, annotations, rng):
    """Yield an object, and DomainMappings to it and to the Services behind it."""
    parts = {part: POD for part in ("transformer", "explainer") if rng.random() < 0.5}
    if kind == "standard":
        model = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "pvc://models/a"}}
        canary = [{"trafficPercent": 20, "predictor": {"name": "blue", **model}}]
        owner = builders.service(name, annotations | TAGS, predictor=model, canary=canary, **parts)
        services = [f"{name}-predictor", f"{name}-blue-predictor"]
    elif kind == "serverless":
        owner = builders.service(name, annotations | TAGS, "Knative", **parts)
        services = [name, f"{name}-predictor", f"latest-{name}-predictor"]
    elif kind == "app":
        owner = builders.knative_service(name, annotations)
        services = [name, f"blue-{name}", f"{name}-00001", f"{name}-00001-private"]
    else:
        owner = builders.graph(name, annotations, "Standard" if kind == "graph" else "Knative")
        services = [name]
    yield owner
    yield builders.mapping(f"{name}.example.org", owner["apiVersion"], owner["kind"], name)
    yield from (
        builders.mapping(f"{service}.example.net", "v1", "Service", service) for service in services
    )


def build_manifests(rng):
    yield from builders.configure(
        pathTemplate="/serving/{{ .Namespace }}/{{ .Name }}",
        additionalIngressDomains=["example.io"],
        cors={"allowOrigins": ["https://app.example.org"]},
    )
    yield builders.objects.runtime()
    yield builders.secret()
    yield builders.secret("other", {"eve": "key-of-eve"})
    yield builders.secret("jwks", {"jwks.json": SIGNER.jwks})
    for kind in KINDS:
        policy = rng.choice([KEYS, builders.jwt(), KEYS | builders.jwt()])
        yield from build_owner(kind, f"{kind}-locked", policy, rng)
        neighbor = rng.choice([{}, {"ingressctl.dev/api-keys": "other"}])
        yield from build_owner(kind, kind, neighbor, rng)


def build_request(host, rng):
    """Return a method, path, host and headers, without the protected services' credentials."""
    kind = rng.choice(KINDS)
    locked, other = f"/serving/{NAMESPACE}/{kind}-locked", f"/serving/{NAMESPACE}/{kind}"
    prefix = rng.choice(
        ["", "", locked, other, f"/{locked}", locked.upper(), f"{locked};a", f"{ACME_PATH}/a"]
        + [f"{other}/{up}/{kind}-locked" for up in ("..", "%2e%2e", ".%2E", "..%2F", "..;")]
        + [f"{other}-%6cocked", f"{ACME_PATH}/../..{locked}"]
    )
    path = prefix + rng.choice(["/", "/v1/models/a:predict", "/v1/models/a:explain", "/?a=/../b"])
    spelling = rng.choice([host, host, host.upper(), f"{host}:80", f"{host}.", f"{host}.localhost"])
    inside = f"{kind}-locked.{NAMESPACE}.svc.cluster.local"
    headers = {
        "Knative-Serving-Tag": rng.choice(["blue", "latest"]),
        "K-Network-Hash": "override",
        "K-Network-Probe": "probe",
        "K-Original-Host": inside,
        "X-Forwarded-Host": inside,
        "X-Envoy-Original-Path": locked,
        "Origin": rng.choice(["https://app.example.org", "https://other.example.org"]),
        "Access-Control-Request-Method": "POST",
        "Authorization": rng.choice(["Bearer key-of-eve", "Bearer", "Bearer eyJ.e30.", "alice"]),
        "x-api-key": rng.choice(["", "key-of-eve", "[redacted]"]),
        CLIENT_HEADER: "admin",
        names.HOST_HEADER: inside,
        names.ENTRY_HEADER: names.LOCAL,
    }
    chosen = dict(rng.sample(sorted(headers.items()), rng.randrange(7)))
    host = rng.choice([inside, f"{inside},local"]) if rng.random() < 0.03 else spelling
    return rng.choice(["GET", "POST", "OPTIONS"]), path, host, chosen


@pytest.mark.slow
@pytest.mark.parametrize("seed", tiers.sample([1, 2]))
async def test_no_request_reaches_a_protected_service_without_credentials(rig, seed):
    rng = random.Random(seed)
    served = builders.compute_routes(build_manifests(rng))
    assert not served.rejections
    rig.book.configure(rig.book.options, served.snapshot)
    await rig.serve(*(route for routes in served.routes.values() for route in routes))
    hosts = sorted(key.host for key in rig.book.bindings if key.listener == names.PUBLIC)
    assert not rig.refusals

    opened = set()
    valid = ({"x-api-key": "key-of-alice"}, {"Authorization": f"Bearer {SIGNER.issue()}"})
    for host in (host for host in hosts if "locked" in host):
        for headers in valid:
            _, seen = await rig.ask("POST", "/", host, headers)
            if seen:
                assert "locked" in seen["service"]
                assert seen["headers"][CLIENT_HEADER] in ("alice", "carol")
                opened.add(host)
    for kind in KINDS:  # each kind is really served, also through DomainMappings
        suffixes = {host.rpartition(".")[2] for host in opened if host.startswith(f"{kind}-")}
        assert suffixes >= {"com", "net"}, (kind, opened)

    statuses = Counter()
    for host in hosts * 12 + ["example.com"] * 400:
        request = build_request(host, rng)
        status, seen = await rig.ask(*request)
        statuses[status] += 1
        assert "locked" not in seen.get("service", ""), request
        assert seen.get("headers", {}).get(CLIENT_HEADER) in (None, "eve"), request
    assert min(statuses[200], statuses[401]) > 100, statuses


@pytest.mark.parametrize("seed", [1])
async def test_no_chain_of_aliases_and_rewrites_reaches_a_closed_service(rig, seed, monkeypatch):
    """A sample of the exposure property, with Envoy in place of the route tables."""
    rng = random.Random(seed)
    chains = [obj for number in range(12) for obj in exposure.build_chain(rng, number, "envoy")]
    cluster = exposure.start("envoy", monkeypatch, *chains)

    hosts = exposure.list_ways_to(exposure.OWNERS, cluster) - {"*"}
    assert sum(host.startswith(exposure.OTHER) for host in hosts) >= 4

    async def collect_statuses():
        rig.book.configure(rig.book.options, cluster.snapshot)
        await rig.serve(*cluster.list_routes())
        return {(await rig.ask("POST", "/", host, {}))[0] for host in hosts}

    assert await collect_statuses() - {503} == {200}  # cluster DNS names do not resolve here
    cluster.apply(*(exposure.build_owner(name, KEYS) for name in exposure.OWNERS))
    assert await collect_statuses() == {401}
