"""`probe` and `explain --send` against scripted gateways."""

# ruff: noqa: F811 - the tests' parameters are imported fixtures

import asyncio
import contextlib
import gc
import json
import re
import socket
import socketserver
import ssl
import threading
import warnings
from itertools import pairwise

import pytest
import yaml
from aiohttp import web

from ingressctl.cluster import probing
from tests.cli.cli_runner import run
from tests.cli.compare_servers import serve
from tests.cli.probe_commands import (  # noqa: F401
    ALLOW_LIST,
    HOST,
    HOSTS,
    HTTPS,
    IN_CLUSTER,
    NGINX,
    PASSWORD,
    PREDICTOR,
    PRIVATE,
    URL,
    build_custom,
    build_service,
    command,
    probe,
    quick_retry,
)
from tests.cli.probe_gateways import (
    build_server_context,
    redirect_to_https,
    respond,
    route,
    serve_both,
)
from tests.ports import allocate_port
from tests.tls import Authority


async def test_the_table_shows_what_was_expected_beside_what_happened(command):
    async with serve(route(HOSTS)) as address:
        done = await command("probe", "--gateway", address)
    assert [re.sub("  +", " | ", line) for line in done.out.splitlines()[1:]] == [
        "URL | EXPECTED | OBSERVED | RESULT",
        f"http://{HOST}/v1/models/iris | answer | 200 from the model | ok",
        f"http://{PREDICTOR}/v1/models/iris | answer | 200 from the model | ok",
        f"http://{IN_CLUSTER}/v1/models/iris | closed | 404 from the gateway | ok",
        "",
        "3 probes: 3 ok",
    ]
    assert done.code == 0


@pytest.mark.parametrize(
    ("response", "codes"),
    [
        (respond(404), ["IC9001"]),
        (respond(404, "404 page not found\n"), ["IC9001"]),
        (respond(404, '{"error": "no such model"}'), []),
        (respond(404, server="uvicorn"), []),
        (respond(405), []),
        (respond(503, "no healthy upstream"), ["IC9001"]),
        (redirect_to_https, ["IC9001"]),
        (respond(307, location="/v1/models/iris/"), []),
        (respond(401), ["IC9006"]),
        (respond(302, location="https://login.example.com/?state=1"), ["IC9006"]),
        (respond(429), ["IC9010"]),
    ],
)
async def test_the_response_of_a_custom_container(probe, response, codes):
    assert (await probe(route(HOSTS, {HOST: response}), objects=[build_custom()]))[0] == codes


@pytest.mark.parametrize("status", [200, 404, 503])
async def test_a_default_backend_is_not_the_model(probe, status):
    async def gateway(request):
        if request.host == PREDICTOR:
            return web.json_response({})
        return web.Response(status=status, text=f"<h1>Nothing at {request.host}</h1>")

    _, report = await probe(gateway)
    assert report["probes"][0]["codes"] == ["IC9001"]


async def test_a_route_that_is_still_loading_gets_a_second_attempt(probe):
    statuses = iter([404])
    gateway = route(HOSTS, {HOST: lambda _: web.Response(status=next(statuses, 200))})
    codes, report = await probe(gateway, objects=[build_custom()])
    assert (codes, report["probes"][0]["observed"]) == ([], "200 from the backend (1 of 11 failed)")


@pytest.mark.parametrize(
    ("mode", "host"),
    [
        ("Standard", IN_CLUSTER),
        ("Standard", "secret-demo.example.com"),
        ("Knative", "secret.demo.svc.cluster.local"),
        ("Knative", "secret.demo.example.com"),
        ("Knative", "secret-predictor.demo.example.com"),
    ],
)
async def test_a_private_host_that_answers(probe, mode, host):
    objects = [build_service(), build_service("secret", mode, PRIVATE)]
    codes, report = await probe(route({*HOSTS, host}), objects=objects)
    assert codes == ["IC9003"]
    assert f"http://{host} " in report["findings"][0]["message"]


@pytest.mark.parametrize(("status", "codes"), [(403, []), (401, ["IC9003"]), (503, ["IC9003"])])
async def test_a_private_host_that_has_a_route_is_not_closed(probe, status, codes):
    assert (await probe(route(HOSTS, {IN_CLUSTER: respond(status)})))[0] == codes


async def test_a_wildcard_route_of_another_application_is_no_leak(probe):
    backend = {"service": {"name": "site", "port": {"number": 80}}}
    paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
    site = {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {"name": "site", "namespace": "demo"},
        "spec": {"ingressClassName": "nginx", "rules": [{"http": {"paths": paths}}]},
    }
    models = set(HOSTS)

    async def gateway(request):
        is_api = request.path.startswith("/v1/")
        return web.Response(text="model" if request.host in models else f"site, API: {is_api}")

    assert (await probe(gateway, *NGINX, objects=[build_custom(), site]))[0] == []
    models.add(IN_CLUSTER)
    assert (await probe(gateway, *NGINX, objects=[build_custom(), site]))[0] == ["IC9003"]


async def test_closed_counts_only_beside_a_public_host_that_answers(probe):
    objects = [build_service(), build_service("secret", labels=PRIVATE)]
    assert (await probe(route(HOSTS), "secret", objects=objects))[0] == []
    codes, report = await probe(route(()), "secret", objects=objects)
    assert codes == ["IC9010"]
    assert {item["result"] for item in report["probes"]} == {"not checked"}


@pytest.mark.parametrize(
    ("annotations", "status", "codes"),
    [
        (PASSWORD, 401, []),
        (PASSWORD, 200, ["IC9004"]),
        (PASSWORD, 404, ["IC9001", "IC9010"]),
        (ALLOW_LIST, 403, []),
        (ALLOW_LIST, 200, ["IC9005"]),
    ],
)
async def test_a_protected_host(probe, annotations, status, codes):
    gateway = route((), dict.fromkeys(HOSTS, respond(status)))
    objects = [build_service(annotations=annotations)]
    assert (await probe(gateway, *NGINX, objects=objects))[0] == codes


async def test_two_addresses_must_agree(command):
    other = route(HOSTS, {HOST: respond(403)})
    async with serve(route(HOSTS)) as first, serve(other) as second:
        done = await command("probe", "--gateway", first, "--gateway", second)
    assert f"at {first}, 200 from the model; at {second}, 403 refused" in done.out
    assert done.code == 1


async def test_https_with_certificates_and_redirects(command, tmp_path):
    authority = Authority()
    (tmp_path / "ca.pem").write_bytes(authority.pem)
    flags = ("probe", HTTPS, "--cacert", tmp_path / "ca.pem")
    redirecting = route((), {"*": redirect_to_https})
    tls = build_server_context(authority, "*.example.com")
    async with serve_both(redirecting, route(HOSTS), tls) as old:
        assert (await command(*flags, *old)).code == 0
        assert "gives no address for HTTPS" in (await command(*flags, old[0])).out

        # The new address has no redirect, and a certificate for one of the two hosts.
        tls = build_server_context(authority, HOST)
        async with serve_both(route(HOSTS), route({*HOSTS, IN_CLUSTER}), tls) as new:
            done = await command(*flags, *old, *new, "-ojson")
    failures = {(item["url"], *item["codes"]) for item in json.loads(done.out)["probes"]}
    assert failures >= {
        (f"https://{HOST}",),
        (f"http://{HOST}", "IC9007"),
        (f"https://{PREDICTOR}", "IC9002", "IC9007"),
        (f"https://{IN_CLUSTER}", "IC9003"),
    }


def test_a_demand_for_a_client_certificate_is_a_refusal(tmp_path):
    authority = Authority()
    tls = build_server_context(authority, "*.example.com")
    tls.verify_mode = ssl.CERT_REQUIRED

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):  # asyncio's server would close the connection without the alert
            with tls.wrap_socket(self.request, True, do_handshake_on_connect=False) as secure:
                with contextlib.suppress(OSError):
                    secure.do_handshake()
                while socket.socket.recv(secure, 4096):
                    pass

    (tmp_path / "ca.pem").write_bytes(authority.pem)
    (tmp_path / "model.yaml").write_text(yaml.safe_dump(build_service()))
    flags = ("-f", tmp_path / "model.yaml", "--against=none", "--cacert", tmp_path / "ca.pem")
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        done = run("probe", HTTPS, *flags, f"--gateway=127.0.0.1:{server.server_address[1]}")
        server.shutdown()
    assert "for no certain reason: client certificate required" in done.out


async def test_no_socket_outlives_a_server_that_is_slow_to_close(command):
    tls, ended = build_server_context(Authority(), HOST), threading.Event()

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with contextlib.suppress(OSError), tls.wrap_socket(self.request, True) as secure:
                secure.recv(4096)
                secure.sendall(b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n")
                ended.wait()

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            with warnings.catch_warnings(record=True, action="always") as caught:
                done = await command(
                    "probe", HTTPS, f"--gateway=127.0.0.1:{server.server_address[1]}"
                )
                gc.collect()
        finally:
            ended.set()
            server.shutdown()
    assert "404 from the gateway" in done.out
    assert [str(item.message) for item in caught] == []


async def test_a_refusal_may_come_before_or_after_the_redirect(command, tmp_path):
    authority = Authority()
    (tmp_path / "ca.pem").write_bytes(authority.pem)
    tls = build_server_context(authority, "*.example.com")
    refusing = route((), dict.fromkeys(HOSTS, respond(403)))
    redirecting = route((), dict.fromkeys(HOSTS, redirect_to_https))
    flags = ("probe", HTTPS, "--cacert", tmp_path / "ca.pem")
    for plain, differs in ((refusing, False), (route(HOSTS), True)):
        async with (
            serve_both(redirecting, refusing, tls) as old,
            serve_both(plain, refusing, tls) as new,
        ):
            assert ("IC9007" in (await command(*flags, *old, *new)).out) == differs


async def test_requests_are_harmless_and_anonymous(probe, monkeypatch):
    graph = {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": "chain", "namespace": "demo"},
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": "iris"}]}}},
    }
    objects = [build_service(), build_service("two", "Knative", protocolVersion="v2"), graph]
    bystander = route(())
    async with serve(bystander) as address:
        monkeypatch.setenv("http_proxy", f"http://{address}")
        headers = {"location": f"http://{address}/", "set-cookie": "session=1"}
        gateway = route((), {"*": respond(302, **headers)})
        await probe(gateway, objects=objects)
    assert not bystander.requests
    assert {(request.method, request.path) for request in gateway.requests} == {
        ("GET", path)
        for path in (
            "/ingressctl-probe-no-such-host",
            "/v1/models/iris",
            "/v1/models/iris:predict",
            "/v2/models/two/ready",
            "/v2/models/two/infer",
            "/readyz",
        )
    }
    for request in gateway.requests:
        assert not {"authorization", "cookie"} & set(map(str.lower, request.headers))
        is_standard = request.host.startswith("iris")
        assert request.headers.get("K-Network-Probe") == (None if is_standard else "probe")
        assert request.headers.get("K-Network-Hash") != "override"


async def test_wake_lets_the_request_through(probe):
    gateway = route(HOSTS)
    await probe(gateway, "--wake", objects=[build_service(mode="Knative")])
    assert "K-Network-Probe" not in gateway.requests[-1].headers


async def test_the_rate_is_bounded(probe, monkeypatch):
    turns, sleep = [], asyncio.sleep

    async def record_turn(seconds):
        turns.append(asyncio.get_running_loop().time() + seconds)
        await sleep(0)

    monkeypatch.setattr(probing.asyncio, "sleep", record_turn)
    await probe(route(HOSTS), "--rate=0.01")
    assert [round((later - turn) / 100) for turn, later in pairwise(turns[:4])] == [1, 1, 1]


async def test_a_response_is_never_printed_as_it_came(command):
    location = f"https://user:secret@login.example.com/\u009b2J{'a' * 3000}?token=secret"
    overrides = {HOST: respond(302, location=location), PREDICTOR: respond(200, "secret" * 100_000)}
    async with serve(route((), overrides)) as address:
        done = await command("probe", "--gateway", address)
    assert "302 to https://login.example.com/\\x9b2Jaaa" in done.out
    assert "secret" not in done.out
    assert done.out.isascii()
    assert len(done.out) < 2000


async def test_an_unreachable_gateway_is_never_a_pass(command):
    done = await command("probe", "--gateway", f"127.0.0.1:{allocate_port()}")
    assert "is not checked: connection refused" in done.out
    assert done.out.endswith("3 probes: 3 not checked\n")
    assert done.code == 1


async def test_dns_is_asked_only_with_the_flag(probe, monkeypatch):
    records, asked = {HOST: "127.0.0.1", PREDICTOR: "192.0.2.1", "127.0.0.1": "127.0.0.1"}, []

    def getaddrinfo(host, port, *_, **__):
        asked.append(host)
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (records[host], port or 0))]

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    assert (await probe(route(HOSTS)))[0] == []
    assert HOSTS.isdisjoint(asked)
    codes, report = await probe(route(HOSTS), "--dns")
    assert codes == ["IC9008"]
    assert report["findings"][0]["message"].startswith(f"{PREDICTOR} resolves to 192.0.2.1,")


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        ((), "the gateway's address is unknown"),
        (("--gateway=http://user:secret@127.0.0.1:1",), "--gateway is not HOST:PORT"),
        (("--gateway=other=127.0.0.1:1",), "--gateway names an unknown gateway"),
        (("--gateway=127.0.0.1:1", "--rate=0"), "--rate is not a positive number"),
        (("--gateway=127.0.0.1:1", "--response-timeout=0"), "is not positive"),
        (("--gateway=127.0.0.1:1", "irs"), "did you mean iris?"),
    ],
)
async def test_bad_flags(command, flags, message):
    done = await command("probe", *flags)
    assert (done.code, done.out) == (2, "")
    assert message in done.err
    assert "secret" not in done.err


async def test_explain_sends_the_request_once_as_it_was_given(command):
    received = []

    async def gateway(request):
        received.append((request.method, request.host, request.raw_path, await request.read()))
        assert request.headers["x-api-key"] == "key"
        return web.json_response({})

    async with serve(gateway) as address:
        words = (
            "explain",
            f"{URL}?a=%2F",
            "-d",
            "{}",
            "-H",
            "x-api-key: key",
            "--gateway",
            address,
        )
        assert "need --send" in (await command(*words)).err
        done = await command(*words, "--send")
    assert received == [("POST", HOST, "/v1/models/iris:predict?a=%2F", b"{}")]
    assert done.out.splitlines()[-3:] == [
        f"sent to:   http://{address}",
        "predicted: a backend's response",
        "observed:  200 from the backend",
    ]
    assert (done.code, done.err) == (0, "")


@pytest.mark.parametrize(
    ("url", "status", "differs"),
    [(URL, 403, True), ("http://a.example.com/", 404, False), ("http://a.example.com/", 200, True)],
)
async def test_explain_reports_a_response_that_differs(command, url, status, differs):
    async with serve(route((), {"*": respond(status)})) as address:
        done = await command("explain", url, "--send", "--gateway", address, "-ojson")
    assert json.loads(done.out)["sent"]["status"] == status
    assert ("IC9011" in done.out) == differs


async def test_explain_predicts_the_error_for_a_missing_backend(command):
    objects = yaml.safe_load("""
      - apiVersion: v1
        kind: Service
        metadata: {name: shop, namespace: demo}
        spec: {ports: [port: 80]}
      - apiVersion: networking.istio.io/v1
        kind: VirtualService
        metadata: {name: shop, namespace: demo}
        spec:
          hosts: [shop.example.com]
          gateways: [edge/public]
          http: [route: [destination: {host: shop, port: {number: 81}}]]
    """)
    async with serve(route((), {"*": respond(503)})) as address:
        words = ("explain", "http://shop.example.com/", "--send", "--gateway", address)
        done = await command(*words, objects=objects)
    assert "predicted: 503\n" in done.out
    assert "IC9011" not in done.out + done.err


async def test_explain_sends_no_credentials_to_an_unverified_server(command):
    gateway = route(HOSTS)
    async with serve(gateway, build_server_context(Authority(), HOST)) as address:
        url = URL.replace("http:", "https:")
        done = await command("explain", url, "-H", "x-api-key: key", "--send", "--gateway", address)
    assert "IC9002" in done.out
    assert (done.code, gateway.requests) == (1, [])
