"""A Revision is deployed with the digest that a registry on loopback reports."""

import asyncio
import ssl

import pytest
import pytest_asyncio
from aiohttp import web

from ingressctl.api.formats import image_references
from ingressctl.cluster.images import addresses, registry_client, resolver
from ingressctl.core.compat.differences import KSERVE
from ingressctl.core.results.digests import DigestRequest
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.sources.knative.revision.reconcile import reconcile
from tests import tls
from tests.unit.cluster.images.registry import (
    DIGEST,
    LOGIN,
    MANIFEST,
    TOKEN,
    build_pull_secret,
    run_registry,
)
from tests.unit.sources.knative.revision.cluster import CONFIG_MAP, NOW, build, build_spec


class Controller:
    """Reconciles one Revision as the controller does, without writing anything."""

    def __init__(self, client, *allowed):
        self.requeued, self.settings = asyncio.Event(), Settings()
        self.resolver = resolver.DigestResolver(client, lambda _: self.requeued.set(), allowed)

    def reconcile(self, image, config=None):
        spec = {
            **build_spec(image=image),
            "imagePullSecrets": [{"name": "absent"}, {"name": "pull"}],
        }
        obj = build(REVISION, namespace="team-a", spec=spec)
        world = Snapshot.of(
            [build(CONFIG_MAP, "config-deployment", "knative-serving", data=config)]
        )
        world.digests = self.resolver
        outcome = reconcile(obj, reader=Reader(world, self.settings, providers={}), now=NOW)
        self.resolver.watch(obj, outcome.digests)
        return outcome

    async def resolve(self, image, config=None):
        """Return the image of the Deployment, or the message that says why there is none."""
        assert not self.reconcile(image, config).children
        await asyncio.wait_for(self.requeued.wait(), 30)
        self.requeued.clear()
        outcome = self.reconcile(image, config)
        if not outcome.children:
            ready = conditions.get_condition(outcome.status, "Ready")
            assert (ready["status"], ready["reason"]) == ("False", "ContainerMissing")
            return ready["message"]
        pinned = outcome.children[0].body["spec"]["template"]["spec"]["containers"][0]["image"]
        assert outcome.status["containerStatuses"] == [{"name": "model", "imageDigest": pinned}]
        return pinned


@pytest_asyncio.fixture
async def controller(client):
    running = Controller(client)
    yield running
    await running.resolver.stop()


@pytest_asyncio.fixture
async def registry():
    async with run_registry() as running:
        running.image, running.pinned = (
            f"{running.host}/ml/iris{end}" for end in (":1", f"@{DIGEST}")
        )
        yield running


def respond(**response):
    async def handle(request):
        return web.Response(**response)

    return handle


@pytest.mark.parametrize("scheme", ["", "Basic", "Bearer"])
async def test_a_tag_is_resolved(server, controller, registry, scheme):
    registry.scheme = scheme
    server.put(build_pull_secret("pull", {registry.host: LOGIN}))
    assert await controller.resolve(registry.image) == registry.pinned


async def test_the_service_accounts_secrets_are_tried_too(server, controller, registry):
    registry.scheme = "Bearer"
    metadata = {"name": "default", "namespace": "team-a"}
    account = {"kind": "ServiceAccount", "imagePullSecrets": [{"name": "shared"}]}
    server.put(
        {"apiVersion": "v1", "metadata": metadata, **account},
        build_pull_secret("pull", {registry.host: "robot:expired"}),
        build_pull_secret("shared", {f"https://{registry.host}/v1/": LOGIN}),
    )
    assert await controller.resolve(registry.image) == registry.pinned


@pytest.mark.parametrize("scheme", ["", "Basic", "Bearer"])
async def test_a_private_image_without_a_pull_secret_keeps_its_tag(controller, registry, scheme):
    registry.scheme, registry.override = scheme, respond(status=403)
    controller.reconcile(registry.image)
    await asyncio.wait_for(controller.requeued.wait(), 30)
    outcome = controller.reconcile(registry.image)
    pod = outcome.children[0].body["spec"]["template"]["spec"]
    assert pod["containers"][0]["image"] == registry.image
    assert outcome.status["containerStatuses"] == [{"name": "model"}]
    [event] = outcome.events
    assert (event.type, event.reason) == ("Warning", "ImageNotPinned")
    assert registry.image in event.message


async def test_only_allowed_registries_are_contacted(client, registry):
    controller = Controller(client, "docker.io", "*.example.com", "127.0.0.1")
    controller.reconcile(registry.image)
    await asyncio.wait_for(controller.requeued.wait(), 30)
    outcome = controller.reconcile(registry.image)
    assert not registry.authorizations
    assert outcome.children
    assert "not one of the controller's allowed registries" in outcome.events[0].message
    assert await Controller(client, registry.host).resolve(registry.image) == registry.pinned


@pytest.mark.parametrize(
    ("image", "pattern", "matches"),
    [
        ("python:3", "docker.io", True),
        ("A.b.example.com/x", "*.example.com", True),
        ("example.com/x", "*.example.com", False),
        ("notexample.com/x", "*.example.com", False),
        ("a.example.com:5000/x", "*.example.com", False),
        ("example.org/a.example.com", "*.example.com", False),
    ],
)
def test_registry_patterns(image, pattern, matches):
    assert image_references.matches_registry(image, pattern) == matches


async def test_a_failure_is_retried(server, controller, registry, monkeypatch):
    monkeypatch.setattr(resolver, "MIN_RETRY_SECONDS", 0.05)
    registry.scheme, controller.settings = "Basic", Settings(compat=KSERVE)
    server.put(build_pull_secret("pull", {"example.com": LOGIN}))
    assert "no imagePullSecret applies" in await controller.resolve(registry.image)
    assert not any(registry.authorizations)
    server.put(build_pull_secret("pull", {registry.host: LOGIN}))
    assert await controller.resolve(registry.image) == registry.pinned


async def test_a_missing_digest_header_is_computed(controller, registry):
    registry.override = respond(body=MANIFEST)
    assert await controller.resolve(registry.image) == registry.pinned


async def test_a_redirect_to_another_origin_carries_no_credentials(server, controller, registry):
    async with run_registry() as mirror:
        location = f"http://{mirror.host}/v2/ml/iris/manifests/1"
        registry.scheme = mirror.scheme = "Bearer"
        registry.override = respond(status=307, headers={"Location": location})
        server.put(build_pull_secret("pull", {registry.host: LOGIN}))
        assert "rejected the credentials" in await controller.resolve(registry.image)
    assert mirror.authorizations == [None, None]


@pytest.mark.parametrize(
    ("response", "problem"),
    [
        ({"status": 404}, "does not exist"),
        ({"status": 500, "text": f"{LOGIN} {TOKEN}"}, "answered 500"),
        ({"text": "<html>"}, "did not send an image manifest"),
        ({"body": bytes(registry_client.MAX_BODY_BYTES + 1)}, "more than 4 MiB"),
        ({"status": 302, "headers": {"Location": "/again"}}, "redirected too often"),
        ({"status": 302, "headers": {"Location": "http://localhost:{port}/"}}, "HTTPS"),
    ],
)
async def test_a_bad_response_is_reported_without_secrets(
    server, controller, registry, response, problem
):
    port = registry.host.rpartition(":")[2]
    headers = {key: text.format(port=port) for key, text in response.get("headers", {}).items()}
    registry.scheme, registry.override = "Bearer", respond(**{**response, "headers": headers})
    server.put(build_pull_secret("pull", {registry.host: LOGIN}))
    message = await controller.resolve(registry.image)
    assert problem in message
    assert registry.image in message
    assert "hunter2" not in message
    assert TOKEN not in message


async def test_a_silent_registry_times_out(controller, registry):
    registry.override = lambda _: asyncio.Event().wait()
    message = await controller.resolve(registry.image, {"digest-resolution-timeout": "50ms"})
    assert "digest-resolution-timeout of 0.05s" in message


async def test_a_slow_image_in_another_namespace_causes_no_delay(controller, registry):
    release = asyncio.Event()

    async def handle(request):
        if "slow" in request.path:
            await release.wait()
        return web.Response(body=MANIFEST)

    registry.override = handle
    request = DigestRequest((f"{registry.host}/slow",), "default", (), timeout=3600)
    for number in range(2 * resolver.MAX_ATTEMPTS_PER_NAMESPACE):
        controller.resolver.watch(build(REVISION, f"slow-{number}", "team-b"), request)
    assert await controller.resolve(registry.image) == registry.pinned
    release.set()


async def test_an_untrusted_certificate_does_not_lead_to_plain_http(controller, tmp_path):
    (tmp_path / "server.pem").write_bytes(b"".join(tls.Authority().issue("registry")))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "server.pem")
    async with run_registry(ssl=context) as registry:
        assert "cannot verify the certificate" in await controller.resolve(f"{registry.host}/a")


@pytest.mark.parametrize("host", ["127.0.0.1", "localhost"])
async def test_a_forbidden_address_is_not_contacted(controller, registry, monkeypatch, host):
    def forbid_every_address(host):
        if addresses.parse(host):
            raise addresses.ForbiddenAddressError(host)

    monkeypatch.setattr(addresses, "check", forbid_every_address)
    message = await controller.resolve(registry.image.replace("127.0.0.1", host))
    assert not registry.authorizations
    assert "never contacted" in message


async def test_a_malformed_image_is_not_requested(controller, registry):
    assert "not of the form" in await controller.resolve(f"{registry.host}/../token?x")
    assert not registry.authorizations


async def test_digests_and_skipped_registries_need_no_request(controller, registry):
    key = "registries-skipping-tag-resolving"
    for image, skipped in (
        (registry.pinned, ""),
        (registry.image, f"a, {registry.host}"),
        (registry.image, "*"),
    ):
        outcome = controller.reconcile(image, {key: skipped})
        assert outcome.children
        assert outcome.digests is None
