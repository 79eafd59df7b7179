"""Tags, mirrors and sticky cookies through a real Envoy."""

from collections import Counter
from pathlib import Path

import pytest
import yaml

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.explain import tracer
from ingressctl.plan.manifests import overlay
from ingressctl.plan.routing import proxy_routes
from ingressctl.proxy.local import echo_servers
from ingressctl.reconcile import registry
from tests import variants
from tests.envoy.traces import NOW

DEMO = Path(__file__).parents[2] / "examples" / "demo"


async def serve(rig, objects, **options):
    """Serve the routes of the objects and return a function that explains a request."""
    settings, providers = (
        Settings(provider="envoy", assume="ready", **options),
        registry.load_providers(),
    )
    overlaid = overlay.build(Snapshot.of(objects), (), namespace="default")
    served = proxy_routes.compute_routes(overlaid, settings, now=NOW, providers=providers)
    assert not served.errors
    table = await rig.serve(*(route for owned in served.routes.values() for route in owned))
    assert not rig.refusals
    return lambda request: tracer.explain(
        request, served.snapshot, settings, providers=providers, carried=(table,)
    )


@pytest.mark.slow
async def test_tags_mirrors_and_sticky_cookies(rig, monkeypatch):
    received, describe = Counter(), echo_servers._describe_request

    def record(identity, request):
        received[identity.service, request.path] += 1
        return describe(identity, request)

    monkeypatch.setattr(echo_servers, "_describe_request", record)
    gateway = variants.Gateway(
        rig.client,
        rig.base,
        "demo",
        "example.com",
        explain=await serve(rig, variants.build_cluster("demo", "example.com").objects),
        identify=lambda seen: seen["service"],
        count_received=lambda service, path: received[service, path],
    )
    await gateway.check_tags()
    await gateway.check_split_and_mirror()
    await gateway.check_sticky_cookie()


async def test_header_selects_a_knative_revision(rig):
    objects = [
        obj for file in DEMO.glob("[!.]*.yaml") for obj in yaml.safe_load_all(file.read_text())
    ]
    await serve(rig, objects, write=frozenset({"routes", "workloads"}))
    for tag, revision in (("latest", 2), ("prev", 1)) * 20:
        headers = {"Host": "income.demo.example.com", "Knative-Serving-Tag": tag}
        async with rig.client.get(rig.base, headers=headers) as response:
            assert (await response.json())["service"] == f"income-predictor-0000{revision}"
            assert response.headers["X-Ingressctl-Variant"] == tag
