"""The HTTPS flags of `run`, from validation to a certificate that Envoy serves."""

import base64

import pytest

from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.server_flags import xds_options
from ingressctl.cluster.controller.manager_config import list_watches
from ingressctl.reconcile.resources import rbac
from tests.apiserver import builders
from tests.apiserver.replica import build_config, eventually, running_replica
from tests.envoy import fleet
from tests.envoy.https_gateway import AUTHORITY, wait_for_certificate
from tests.ports import allocate_port


def configure(**flags):
    parsed = xds_options.XdsFlags(**flags)
    config = xds_options.apply_flags(build_config("envoy", lease_namespace="ns"), parsed)
    return config, xds_options.build_server(config, parsed)


@pytest.mark.parametrize("namespaces", [[], ["a", "b"]])
def test_secrets_are_watched_only_in_the_named_namespaces(namespaces):
    config, _ = configure(gateway_tls_namespace=namespaces)
    assert [watch[1] for watch in list_watches(config) if watch[0].kind == "Secret"] == namespaces


def test_secrets_can_be_watched_in_all_namespaces():
    config, _ = configure(gateway_tls_namespace=["a", "*"])
    assert [watch[1] for watch in list_watches(config) if watch[0].kind == "Secret"] == [""]


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        ({"gateway_https_port": 8080}, "--gateway-https-port and --gateway-port are both 8080"),
        ({"gateway_internal_https_port": 8444}, "requires --gateway-internal-port"),
        ({"gateway_tls_namespace": [""]}, "invalid --gateway-tls-namespace"),
        ({"gateway_authz_address": "host"}, "invalid --gateway-authz-address"),
        ({"gateway_service": "gateway"}, "invalid --gateway-service"),
    ],
)
def test_invalid_flags_are_named(flags, message):
    with pytest.raises(CommandError) as raised:
        configure(**flags)
    assert message in raised.value.problems[0].cause


async def test_a_replica_serves_xds_while_a_pod_without_the_provider_leads(server, kubeconfig):
    """An upgrade that enables the gateway replaces the leader only once a new pod is ready."""
    server.put(builders.config())
    config, proxies = configure(xds_port=allocate_port())
    async with running_replica(kubeconfig, build_config(lease_namespace="ns", identity="old")):
        await eventually("the old pod leads", lambda: server.get("Lease", rbac.LEASE, "ns"))
        async with running_replica(kubeconfig, config, proxies):
            await eventually("the new pod is ready", lambda: not proxies.unready)
            assert server.get("Lease", rbac.LEASE, "ns")["spec"]["holderIdentity"] == "old"


async def test_a_secret_that_the_gateway_starts_to_use_is_read(server, kubeconfig):
    xds, http, https = (allocate_port() for _ in range(3))
    config, proxies = configure(
        xds_port=xds, gateway_port=http, gateway_https_port=https, gateway_tls_namespace=["gw"]
    )
    secret = AUTHORITY.issue_secret("gw", "cert", "a.example.com")
    server.put(builders.config(), secret)
    async with running_replica(kubeconfig, config, proxies):
        issued = await eventually("issued", lambda: server.get("Secret", rbac.CERTIFICATES, "ns"))
        credentials = {name: base64.b64decode(text) for name, text in issued["data"].items()}
        async with fleet.run_envoy([xds], credentials):
            server.put(builders.config(gatewayCertificates=["gw/cert"]))
            await wait_for_certificate(https, "a.example.com", secret)


async def test_the_controller_follows_secrets_and_the_configmap(server, kubeconfig):
    xds, http, https = (allocate_port() for _ in range(3))
    config, proxies = configure(
        xds_port=xds, gateway_port=http, gateway_https_port=https, gateway_tls_namespace=["gw"]
    )
    server.put(builders.config())
    async with running_replica(kubeconfig, config, proxies):
        issued = await eventually("issued", lambda: server.get("Secret", rbac.CERTIFICATES, "ns"))
        credentials = {name: base64.b64decode(text) for name, text in issued["data"].items()}
        async with fleet.run_envoy([xds], credentials):
            server.put(builders.config(gatewayCertificates=["gw/cert"]))
            for _ in range(2):
                secret = AUTHORITY.issue_secret("gw", "cert", "a.example.com")
                server.put(secret)
                await wait_for_certificate(https, "a.example.com", secret)
