"""KIngresses and Kourier's settings in a real Envoy."""

import asyncio
import contextlib
import json
import ssl
import subprocess
import sys
from collections import Counter

import aiohttp
import grpc
import pytest
import yaml
from aiohttp import web
from envoy.service.auth.v3 import external_auth_pb2

from ingressctl.api.knative import ingresses
from ingressctl.core.model import ACME_PATH
from ingressctl.providers.envoy.knative import trust
from ingressctl.proxy.local.echo_servers import EchoIdentity, EchoServers
from tests import tls
from tests.envoy import backends, fleet, https_gateway, local_proxy
from tests.envoy import kingresses as build
from tests.envoy.https_gateway import AUTHORITY
from tests.envoy.kingresses import HOST, LOCAL_HOST, kingress, path, rule, split
from tests.ports import allocate_port

INTERNAL_HOST = "ingressctl-gateway-internal.ingressctl.svc.cluster.local"
PROBE = {"K-Network-Probe": "probe", "K-Network-Hash": "override"}


async def echo(request):
    return web.json_response({name.lower(): value for name, value in request.headers.items()})


class Knative:
    """A gateway whose Service `m` echoes the request headers."""

    def __init__(self, gateway):
        self.gateway = gateway
        self.internal_port = gateway.options.internal_port

    async def apply(self, *objects):
        replica = self.gateway.replica
        replica.put(*objects)
        for obj in (obj for obj in objects if obj["kind"] == "Ingress"):
            replica.set_routes(*build.translate(obj, replica.store).routes)
        await self.gateway.wait_for_acks()

    async def get(self, host=HOST, url="/", headers=None, *, port=0, status=200):
        """Wait for a response with this status, and return the request headers that it echoes."""
        url = f"http://127.0.0.1:{port or self.gateway.port}{url}"
        headers = {"Host": host, **(headers or {})}
        async with asyncio.timeout(fleet.SECONDS):
            while True:
                request = aiohttp.request("GET", url, headers=headers, allow_redirects=False)
                with contextlib.suppress(aiohttp.ClientError):
                    async with request as response:
                        if response.status == status:
                            is_json = response.content_type == "application/json"
                            return await response.json() if is_json else response.headers
                await asyncio.sleep(0.02)


@pytest.fixture
async def knative():
    ports = {"internal_port": allocate_port(), "internal_https_port": allocate_port()}
    async with backends.serve(echo) as backend, https_gateway.run(routes=(), **ports) as gateway:
        gateway.replica.put(*fleet.service("m", backend))
        yield Knative(gateway)


def mark(name, **fields):
    return path(appendHeaders={"Rule": name}, **fields)


async def test_rules_are_merged_by_host_and_matched_by_character(knative):
    tagged = mark("tag", headers={"Knative-Serving-Tag": {"exact": "a"}})
    obj = kingress(rule(HOST, tagged, mark("rest")), rule(HOST, mark("foo", path="/foo")))
    await knative.apply(obj)
    assert (await knative.get(f"{HOST}:80", headers={"Rule": "forged"}))["rule"] == "rest"
    assert (await knative.get(url="/foobar"))["rule"] == "foo"
    assert (await knative.get(headers={"knative-serving-tag": "a"}))["rule"] == "tag"
    assert (await knative.get(headers=PROBE))["k-network-hash"] == ingresses.parse(obj).hash


async def test_only_the_internal_port_serves_local_rules(knative):
    private = {**rule(HOST, mark("private", path="/private")), "visibility": "ClusterLocal"}
    await knative.apply(kingress(rule(HOST, mark("public")), private, rule(LOCAL_HOST)))
    assert (await knative.get(url="/private", port=knative.internal_port))["rule"] == "private"
    assert (await knative.get(url="/private"))["rule"] == "public"
    await knative.get(LOCAL_HOST, port=knative.internal_port)
    await knative.get(LOCAL_HOST, status=404)


async def test_a_split_can_set_the_host(knative):
    await knative.apply(kingress(rule(HOST, path(split(appendHeaders={"Host": "other.org"})))))
    assert (await knative.get())["host"] == "other.org"


async def test_an_http2_port_gets_h2c(knative):
    servers, identity = EchoServers(), EchoIdentity("grpc", "ns", 80, True)
    await servers.serve([identity])
    service, endpoints = fleet.service("grpc", servers.get_address(identity))
    service["spec"]["ports"][0]["name"] = endpoints["ports"][0]["name"] = "http2"
    try:
        await knative.apply(service, endpoints, kingress(rule(HOST, path(split("grpc")))))
        assert (await knative.get())["service"] == "grpc"
    finally:
        await servers.stop()


async def test_external_names_are_resolved_by_envoy(knative):
    async with backends.serve(echo) as backend:
        outside = kingress(rule(HOST, path(split("outside", backend.port))))
        await knative.apply(build.alias("outside", "127.0.0.1", backend.port), outside)
        assert (await knative.get())["host"] == HOST


async def test_a_domain_mapping_stays_inside_envoy(knative):
    mapping = kingress(rule(HOST, path(split("app"), rewriteHost=LOCAL_HOST)), name="mapping")
    await knative.apply(build.alias("app", INTERNAL_HOST), mapping, kingress(rule(LOCAL_HOST)))
    seen = await knative.get(headers=PROBE)
    assert (seen["host"], seen["k-network-hash"]) == (LOCAL_HOST, ingresses.parse(mapping).hash)


async def test_each_port_has_the_certificates_of_its_own_hosts(knative):
    public = AUTHORITY.issue_secret("ns", "public", HOST)
    local = AUTHORITY.issue_secret("ns", "local", LOCAL_HOST)
    entries = [build.certificate("public", HOST), build.certificate("local", LOCAL_HOST)]
    obj = kingress(rule(HOST), rule(LOCAL_HOST), tls=entries, httpOption="Redirected")
    await knative.apply(public, local, obj)
    internal = knative.gateway.options.internal_https_port
    await knative.gateway.presents(HOST, public)
    await https_gateway.wait_for_certificate(internal, LOCAL_HOST, local)
    await knative.gateway.presents(LOCAL_HOST, None)
    async with https_gateway.connect(internal, LOCAL_HOST) as connection:
        assert (await connection.get(LOCAL_HOST))[0] == 200
    async with https_gateway.connect(knative.gateway.https_port, HOST) as connection:
        assert (await connection.get(LOCAL_HOST))[0] == 404
    await knative.get(status=301)
    await knative.get(url=f"{ACME_PATH}/token")
    await knative.get(port=knative.internal_port)


async def test_the_global_certificate_and_cipher_suites_apply(knative):
    secret, suite = (
        AUTHORITY.issue_secret("gw", "cert", "example.org"),
        "ECDHE-ECDSA-CHACHA20-POLY1305",
    )
    data = {"certs-secret-name": "cert", "certs-secret-namespace": "gw", "cipher-suites": suite}
    await knative.apply(secret, build.config_map("config-kourier", data))
    await knative.gateway.presents(HOST, secret)
    context = AUTHORITY.client_context()
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    _, writer = await asyncio.open_connection(
        "127.0.0.1", knative.gateway.https_port, ssl=context, server_hostname="example.org"
    )
    assert writer.get_extra_info("cipher")[0] == suite
    writer.transport.abort()


@pytest.mark.slow
async def test_replacing_backends_under_load_fails_no_request(knative):
    hosts, statuses = [f"app{number}.org" for number in range(5)], Counter()
    replica, url = knative.gateway.replica, f"http://127.0.0.1:{knative.gateway.port}"

    async def replace_backends(backend, rounds):
        for number in rounds:
            for index, host in enumerate(hosts):
                name = f"rev-{index}-{number}"
                target = path(split(name, appendHeaders={"Round": str(number)}))
                objects = fleet.service(name, backend)
                obj = kingress(rule(host, target), name=f"app{index}")
                replica.put(*objects)
                replica.set_routes(*build.translate(obj, objects).routes)
                await asyncio.sleep(0.002)
        await knative.gateway.wait_for_acks()

    async with backends.serve(echo) as backend, aiohttp.ClientSession() as client:
        await replace_backends(backend, range(1))
        for host in hosts:
            await knative.get(host)
        changing = asyncio.create_task(replace_backends(backend, range(1, 41)))
        while not changing.done():
            for host in hosts:
                async with client.get(url, headers={"Host": host}) as response:
                    statuses[response.status] += 1
        await changing
        assert set(statuses) == {200}
        assert [(await knative.get(host))["round"] for host in hosts] == ["40"] * len(hosts)


async def authorize(request):
    is_allowed = request.headers.get("Authorization") == "valid" and request.path == "/check/"
    return web.Response(status=200 if is_allowed else 401)


@pytest.mark.slow
async def test_external_authorization_spares_only_probes_and_acme(knative):
    obj = kingress(rule(HOST, path(), path(path=f"{ACME_PATH}/token")))
    await knative.apply(obj)
    async with backends.serve(authorize) as (host, port):
        data = {"extauthz-host": f"{host}:{port}", "extauthz-protocol": "http"}
        await knative.apply(
            build.config_map("config-kourier", {**data, "extauthz-path-prefix": "/check"})
        )
        await knative.get(status=401)
        await knative.get(headers={"Authorization": "valid"})
        await knative.get(HOST.upper(), status=401)
        await knative.get(port=knative.internal_port, status=401)
        await knative.get(headers={"K-Network-Hash": "override"}, status=401)
        await knative.get(url=f"{ACME_PATH}/token/../../../secret", status=401)
        await knative.get(url=f"{ACME_PATH}/token")
        response = await knative.get(headers=PROBE)
        assert (response["K-Network-Hash"], response["Content-Length"]) == (
            ingresses.parse(obj).hash,
            "0",
        )

        await knative.apply(build.config_map("config-kourier", {"extauthz-host": "typo"}))
        await knative.get(status=401)
    await knative.apply(build.config_map("config-kourier", {}))
    await knative.get()


async def test_a_grpc_authorization_service_learns_the_visibility(knative):
    async def check(data, _):
        context = external_auth_pb2.CheckRequest.FromString(data).attributes.context_extensions
        code = 0 if context["visibility"] == "ClusterLocal" else 7
        return external_auth_pb2.CheckResponse(status={"code": code}).SerializeToString()

    methods = {"Check": grpc.unary_unary_rpc_method_handler(check)}
    handler = grpc.method_handlers_generic_handler("envoy.service.auth.v3.Authorization", methods)
    server = grpc.aio.server(handlers=[handler])
    data = {"extauthz-host": f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"}
    await server.start()
    try:
        await knative.apply(
            build.config_map("config-kourier", data), kingress(rule(), rule(LOCAL_HOST))
        )
        await knative.get(LOCAL_HOST, port=knative.internal_port)
        await knative.get(status=403)
    finally:
        await server.stop(None)


@pytest.mark.parametrize("address", ["typo", "127.0.0.1:{port}"])
async def test_requests_are_denied_if_authorization_is_invalid_or_down(knative, address):
    await knative.apply(kingress())
    with backends.refuse_connections() as (_, port):
        data = {"extauthz-host": address.format(port=port)}
        await knative.apply(build.config_map("config-kourier", data))
        await knative.get(status=403)


async def test_the_proxy_protocol_carries_the_client_address(knative):
    await knative.apply(
        build.config_map("config-kourier", {"enable-proxy-protocol": "true"}), kingress()
    )
    await knative.get()
    reader, writer = await asyncio.open_connection("127.0.0.1", knative.gateway.port)
    with contextlib.closing(writer):
        writer.write(b"PROXY TCP4 192.0.2.7 192.0.2.1 1234 80\r\n")
        writer.write(f"GET / HTTP/1.1\r\nHost: {HOST}\r\nConnection: close\r\n\r\n".encode())
        _, _, body = (await reader.read()).partition(b"\r\n\r\n")
    assert json.loads(body)["x-forwarded-for"] == "192.0.2.7"


@pytest.mark.parametrize(("identity", "status"), [("kn-user-ns", 200), ("kn-user-other", 503)])
async def test_backend_certificates_are_verified(knative, tmp_path, identity, status):
    (pem := tmp_path / "backend.pem").write_bytes(b"".join(AUTHORITY.issue(identity)))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    bundles = {"a": tls.Authority().pem.decode(), "b": AUTHORITY.pem.decode(), "c": "garbage"}
    async with backends.serve(echo, context) as backend:
        await knative.apply(
            build.config_map("config-network", {"system-internal-tls": "Enabled"}),
            build.config_map("bundle", bundles, labels={trust.BUNDLE_LABEL: "true"}),
            *fleet.service("secure", backend),
            kingress(rule(HOST, path(split("secure")))),
        )
        await knative.get(status=status)
        assert bool(await knative.gateway.read_counter("ssl.fail_verify_san")) == (status == 503)


@pytest.fixture
def manifest(tmp_path):
    mapping = kingress(rule("vanity.org", path(split("app"), rewriteHost=LOCAL_HOST)), name="map")
    istio = {ingresses.CLASS_ANNOTATION: ingresses.expand_class("istio")}
    other_class = kingress(rule("istio.org", path(split("other"))), name="other", annotations=istio)
    objects = (
        kingress(rule(), rule(LOCAL_HOST)),
        mapping,
        other_class,
        build.alias("app", INTERNAL_HOST),
    )
    (file := tmp_path / "kingresses.yaml").write_text(yaml.safe_dump_all(objects))
    return file


async def test_up_serves_kingresses_of_every_class(manifest):
    async with local_proxy.running(manifest) as run:
        for host, service in ((HOST, "m"), ("vanity.org", "m"), ("istio.org", "other")):
            status, seen = await run.get(host)
            assert (status, seen["service"]) == (200, service)
        assert (await run.get(LOCAL_HOST))[0] == 404


def test_explain_follows_a_domain_mapping(manifest):
    command = ["explain", "http://vanity.org/", "-f", str(manifest), "--against", "none"]
    ended = subprocess.run(
        [sys.executable, "-m", "ingressctl", *command], capture_output=True, text=True, check=False
    )
    assert "KIngress ns/app" in ended.stdout, ended.stdout + ended.stderr
