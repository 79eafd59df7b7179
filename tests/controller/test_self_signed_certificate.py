"""The controller issues the gateway's self-signed certificate and replaces it only if it must."""

import json

import pytest

from ingressctl.api.formats.network import certificates
from ingressctl.cluster.pki import self_signed
from ingressctl.core.routing import self_signed_names
from tests import tls
from tests.apiserver.replica import eventually
from tests.controller.guarded_cluster import OLD, TYPO, cluster

__all__ = ["cluster"]

SECRET = "gw/self-signed"


def read_secret(server):
    return server.get("Secret", "self-signed", "gw")


async def wait_for_names(server, domain):
    def find():
        secret = read_secret(server)
        is_found = secret and certificates.read_dns_names(secret) == (domain, f"*.{domain}")
        return is_found and secret["data"]

    return await eventually(f"a certificate for {domain}", find)


def build_earlier_secret(*names, days=825):
    secret = tls.Authority().issue_secret("gw", "self-signed", *names, days=days)
    secret["metadata"]["annotations"] = {self_signed_names.HOSTS_ANNOTATION: ",".join(names)}
    secret["metadata"]["labels"] = {self_signed.MANAGED_BY: "Helm"}
    return secret


@pytest.mark.parametrize(
    ("ingress", "names"),
    [
        ({}, ["example.com", "*.example.com"]),
        ({"ingressDomain": "A.test", "modelHost": "llm.a.test"}, ["a.test", "*.a.test"]),
        (
            {"additionalIngressDomains": ["b.test"], "modelHost": "llm.c.test"},
            ["example.com", "*.example.com", "b.test", "*.b.test", "llm.c.test"],
        ),
        (
            {"pathTemplateHosts": ["*", "*.d.test"], "additionalIngressDomains": ["\u00e4 b"]},
            ["example.com", "*.example.com", "*.d.test"],
        ),
    ],
)
def test_the_names_cover_every_valid_configured_host(ingress, names):
    assert list(self_signed_names.list_names(json.dumps(ingress))) == names


async def test_an_existing_certificate_is_kept_until_a_new_domain_is_approved(cluster, server):
    earlier = build_earlier_secret(OLD, f"*.{OLD}")
    server.put(earlier)
    async with cluster.run(self_signed_secret=SECRET):
        await cluster.deploy()
        cluster.configure(ingressDomain=TYPO)
        await cluster.held()
        await cluster.serves(TYPO)
    async with cluster.run(self_signed_secret=SECRET):
        change_id = await cluster.held()
        assert read_secret(server)["data"] == earlier["data"]
        cluster.approve(change_id)
        await wait_for_names(server, TYPO)
    assert read_secret(server)["metadata"]["labels"] == earlier["metadata"]["labels"]


@pytest.mark.parametrize("state", ["missing", "expiring", "corrupt"])
async def test_an_unusable_certificate_is_replaced(cluster, server, state):
    earlier = build_earlier_secret(OLD, f"*.{OLD}", "x.test", days=3 if state == "expiring" else 99)
    if state != "missing":
        server.put(tls.corrupt(earlier, "tls.key") if state == "corrupt" else earlier)
    async with cluster.run(self_signed_secret=SECRET):
        await wait_for_names(server, OLD)
    assert certificates.parse_secret(read_secret(server)).covers(f"iris.{OLD}")


async def test_a_secret_of_the_user_is_never_changed(cluster, server):
    foreign = tls.Authority().issue_secret("gw", "self-signed", "other.test")
    server.put(foreign)
    async with cluster.run(self_signed_secret=SECRET):
        await eventually("an error", lambda: "cannot update the self-signed" in cluster.caplog.text)
    assert read_secret(server)["data"] == foreign["data"]
