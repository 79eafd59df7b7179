"""The envoy provider's KIngress adapter, and where it differs from Kourier."""

import pytest

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Ref
from ingressctl.core import findings
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.kingress.adapter import TranslationError
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.gateway_config import GatewayConfig
from ingressctl.providers.envoy.options import DEFAULTS
from ingressctl.providers.envoy.upstream.service_discovery import Address
from tests import tls
from tests.envoy import fleet
from tests.envoy import kingresses as build
from tests.envoy.kingresses import HOST, LOCAL_HOST, kingress, path, rule, split, translate

BACKEND = fleet.service("m", Address("10.0.0.1", 8080))
COLD = fleet.service("cold", Address("10.0.0.2", 8080))[0]
READY = {"conditions": [{"type": "Ready", "status": "True"}]}


def get_split(translation):
    return translation.routes[0].groups[0].rules[-1].splits[0]


def test_a_change_waits_for_the_endpoints_that_get_traffic():
    obj = kingress(rule(HOST, path(split("m", percent=99), split("cold", percent=1))))
    held = translate(obj, (*BACKEND, COLD))
    assert (held.routes, held.keeps_stale) == ((), True)
    assert held.pending.message == "Service ns/cold has no ready endpoint"


@pytest.mark.parametrize(
    "obj",
    [
        kingress(rule(HOST, path(split("m"), split("cold", percent=0)))),
        {**kingress(rule(HOST, path(split("cold")))), "status": READY},
    ],
)
def test_only_kourier_waits_for_idle_backends_or_drops_a_ready_kingress(obj):
    assert translate(obj, (*BACKEND, COLD)).routes
    assert not translate(obj, (*BACKEND, COLD), "kserve").routes


def test_a_port_name_that_an_external_name_service_lacks_means_port_80():
    obj = kingress(rule(HOST, path(split("out", port="http"))))
    assert get_split(translate(obj, (build.alias("out", "example.org", port=8080),))).port == 80


def test_a_port_that_the_service_lacks_is_an_error():
    obj = kingress(rule(HOST, path(split(port=81))))
    with pytest.raises(TranslationError, match="Service ns/m has no port 81"):
        translate(obj, BACKEND)
    assert translate(obj, BACKEND, "kserve").routes


@pytest.mark.parametrize(
    ("ports", "better", "kourier"),
    [
        ([{"port": 80, "name": "http"}, {"port": 81, "name": "http2"}], "http", "h2c"),
        ([{"port": 80, "appProtocol": "kubernetes.io/h2c"}], "h2c", "http"),
    ],
)
def test_the_selected_port_decides_the_protocol(ports, better, kourier):
    objects = ({**BACKEND[0], "spec": {"ports": ports}}, BACKEND[1])
    assert get_split(translate(kingress(), objects)).protocol == better
    assert get_split(translate(kingress(), objects, "kserve")).protocol == kourier


def test_only_kourier_drops_the_routes_of_a_bad_secret():
    secret = tls.corrupt(tls.Authority().issue_secret("ns", "cert", HOST), "tls.key")
    obj = kingress(tls=[build.certificate("cert", HOST)])
    assert translate(obj, (*BACKEND, secret)).routes
    with pytest.raises(TranslationError, match=r"ns/cert: tls\.key is not a valid PEM"):
        translate(obj, (*BACKEND, secret), "kserve")


def test_hosts_are_probed_where_clients_reach_them():
    rules = (rule(HOST), rule("plain.org"), rule(LOCAL_HOST))
    obj = kingress(*rules, tls=[build.certificate("cert", HOST)], httpOption="Redirected")
    probes = translate(obj, BACKEND).probes
    assert [
        (probe.hosts, probe.service.name, probe.port, probe.accepts_redirect) for probe in probes
    ] == [
        ((HOST,), "ingressctl-gateway", 443, False),
        (("plain.org",), "ingressctl-gateway", 80, True),
        ((LOCAL_HOST,), "ingressctl-gateway-internal", 80, False),
    ]


def load_options(data, **settings):
    world = Snapshot.of([build.config_map("config-kourier", data)])
    return GatewayConfig(DEFAULTS, Settings(**settings)).load(world)


def test_config_kourier_overrides_the_flags_only_for_its_class():
    data = {
        "stream-idle-timeout": "1m30s",
        "trusted-hops-count": "2",
        "cipher-suites": "ECDHE-ECDSA-AES128-GCM-SHA256, ECDHE-RSA-CHACHA20-POLY1305",
        "certs-secret-name": "cert",
        "certs-secret-namespace": "gw",
        "cluster-cert-secret": "local",
        "extauthz-host": "[::1]:9000",
        "extauthz-pack-as-byte": "true",
    }
    options = load_options(data)
    assert (options.stream_idle_timeout_seconds, options.trusted_hops) == (90, 2)
    assert len(options.cipher_suites) == 2
    assert options.certificates == (Ref("", "Secret", "gw", "cert"),)
    assert options.local_certificates == (Ref("", "Secret", "knative-serving", "local"),)
    authorization = options.authorization
    assert authorization.address == ("::1", 9000)
    assert (authorization.is_grpc, authorization.body_as_bytes) == (True, True)
    assert load_options(data, ingress_classes=frozenset()) == DEFAULTS


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("enable-proxy-protocol", "yes"),
        ("stream-idle-timeout", "5"),
        ("trusted-hops-count", "-1"),
        ("cipher-suites", "RC4-MD5"),
        ("extauthz-host", "authz:70000"),
        ("certs-secret-name", "cert"),
    ],
)
def test_an_invalid_setting_is_named(key, value):
    with pytest.raises(ConfigError, match=f"config-kourier: .*{key}"):
        translate(kingress(), (*BACKEND, build.config_map("config-kourier", {key: value})))


def test_unsupported_settings_are_findings():
    data = {"_example": "x", "enable-cryptomb": "false", "tracing-endpoint": "x:1", "typo": "1"}
    found = translate(kingress(), (*BACKEND, build.config_map("config-kourier", data))).findings
    keys = [findings.format_message(finding).split()[0] for finding in found]
    assert keys == ["tracing-endpoint", "typo"]


@pytest.mark.parametrize(
    "name", ["ns/m:443/h2/tls", "ns/m:443/tls", "_dns/::1:80/h2", "_dns/a.org:80"]
)
def test_cluster_names_round_trip(name):
    assert names.parse_upstream(name).name == name
