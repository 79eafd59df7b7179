"""Issuing, publishing, rotating and reloading the serving certificate."""

import base64
import ssl

import aiohttp
import pytest

from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.pki import authority
from ingressctl.cluster.webhook import certificate_sources
from ingressctl.cluster.webhook.tls import ServingCertificate
from ingressctl.reconcile.resources import rbac
from tests import tls
from tests.apiserver import builders, replica
from tests.webhook.harness import HOST, running_webhooks, until

KIND = "ValidatingWebhookConfiguration"
SERVICE = builders.service("iris")


def build_configuration():
    def build_webhook(name):
        return {"name": name, "clientConfig": {"service": {"namespace": "kserve", "name": name}}}

    return {
        "apiVersion": "admissionregistration.k8s.io/v1",
        "kind": KIND,
        "metadata": {"name": "ingressctl"},
        "webhooks": [build_webhook(rbac.WEBHOOK_SERVICE), build_webhook("another-service")],
    }


def get_bundle(server, index=0):
    config = server.get(KIND, "ingressctl", "")["webhooks"][index]["clientConfig"]
    return base64.b64decode(config.get("caBundle", ""))


def trust_bundle(server):
    return ssl.create_default_context(cadata=get_bundle(server).decode())


async def test_every_replica_is_trusted_once_it_is_ready(server, kubeconfig):
    server.put(build_configuration())
    standby = replica.build_config(identity="replica-1")
    async with running_webhooks(kubeconfig) as one, running_webhooks(kubeconfig, standby) as other:
        for caller in (one, other):
            caller.trust = trust_bundle(server)
            assert (await caller.review("/validate", SERVICE))["allowed"]
    assert len(authority.split_pem(get_bundle(server))) == 1
    assert not get_bundle(server, 1)


@pytest.mark.parametrize("pins_routes", [True, False])
async def test_only_rollouts_need_a_bundle_for_routes(server, kubeconfig, pins_routes):
    kind, name = "MutatingWebhookConfiguration", "ingressctl-route-pins"
    server.put(build_configuration() | {"kind": kind, "metadata": {"name": name}})
    async with RestClient(KubeOptions(kubeconfig=str(kubeconfig))) as client:
        source = certificate_sources.SecretSource(
            client, "kserve", "ingressctl", pins_routes=pins_routes
        )
        await source.refresh(ServingCertificate())
    assert ("caBundle" in server.get(kind, name, "")["webhooks"][0]["clientConfig"]) == pins_routes


async def test_a_removed_bundle_is_restored(server, kubeconfig):
    server.put(build_configuration())
    async with running_webhooks(kubeconfig):
        bundle = get_bundle(server)
        server.delete(KIND, "ingressctl", "")
        server.put(build_configuration())
        await replica.eventually("the bundle is back", lambda: get_bundle(server) == bundle)


async def test_a_new_ca_is_trusted_before_it_is_used_and_the_old_one_is_retired(server, kubeconfig):
    server.put(build_configuration())
    now, serving = 0.0, ServingCertificate()
    async with RestClient(KubeOptions(kubeconfig=str(kubeconfig))) as client:
        source = certificate_sources.SecretSource(client, "kserve", "ingressctl", lambda: now)
        await source.refresh(serving)
        assert serving.unready
        await source.refresh(serving)
        old_certificate, old_ca = serving.current, get_bundle(server)

        server.delete("Secret", rbac.WEBHOOK_CERTIFICATES, "kserve")
        await source.refresh(serving)
        kept, new_ca = authority.split_pem(get_bundle(server))
        assert (kept, serving.current) == (old_ca, old_certificate)

        await source.refresh(serving)
        assert serving.current != old_certificate
        assert get_bundle(server) == old_ca + new_ca

        now += certificate_sources.RETIRE_AFTER_SECONDS
        await source.refresh(serving)
        assert get_bundle(server) == new_ca


async def test_a_corrupt_secret_is_reissued(server, kubeconfig):
    server.put(build_configuration())
    async with running_webhooks(kubeconfig) as webhooks:
        webhooks.trust, name = trust_bundle(server), rbac.WEBHOOK_CERTIFICATES
        server.patch("Secret", name, {"data": {"server.key": "AAAA"}}, namespace="kserve")

        async def is_reissued():
            assert (await webhooks.review("/validate", SERVICE))["allowed"]
            return server.get("Secret", name, "kserve")["data"]["server.key"] != "AAAA"

        await until("the key is replaced", is_reissued)


def write_files(folder, chain, key):
    (folder / "tls.crt").write_bytes(chain)
    (folder / "tls.key").write_bytes(key)


async def test_files_are_reloaded_and_broken_ones_leave_the_last_good_certificate(
    server, kubeconfig, tmp_path, caplog, monkeypatch
):
    monkeypatch.setattr(certificate_sources.LOG, "handlers", [caplog.handler])
    first, second = tls.Authority(), tls.Authority()
    chain, key = second.issue(HOST)
    async with running_webhooks(kubeconfig, wait=False, cert_dir=tmp_path) as webhooks:
        await webhooks.wait_for_readiness("no webhook certificate has been loaded")
        write_files(tmp_path, *first.issue(HOST))
        await webhooks.wait_for_readiness()
        webhooks.trust = first.client_context()

        for broken, text in (
            ((chain[:200], key), "tls.crt is not a valid PEM"),
            ((chain, first.issue(HOST)[1]), "tls.key does not match"),
            (second.issue(HOST, days=-1), "valid only from"),
        ):
            write_files(tmp_path, *broken)
            await replica.eventually(
                text, lambda text=text: any(text in str(vars(item)) for item in caplog.records)
            )
            assert (await webhooks.review("/validate", SERVICE))["allowed"]

        webhooks.trust = second.client_context()
        with pytest.raises(aiohttp.ClientConnectorCertificateError):
            await webhooks.review("/validate", SERVICE)
        write_files(tmp_path, chain, key)

        async def is_rotated():
            try:
                return await webhooks.review("/validate", SERVICE)
            except aiohttp.ClientConnectorCertificateError:
                return False

        await until("the new certificate is served", is_rotated)
    assert not any("PRIVATE KEY" in str(vars(record)) for record in caplog.records)
    assert server.get("Secret", rbac.WEBHOOK_CERTIFICATES, "kserve") is None
