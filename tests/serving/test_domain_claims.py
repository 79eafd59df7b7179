"""A DomainMapping needs no finalizer, so it can be deleted while no controller runs."""

import pytest

from ingressctl.api.refs import labels_of
from ingressctl.sources.knative.domain_mapping.claims import USER_LABEL
from ingressctl.sources.knative.domain_mapping.reconcile import FINALIZER
from tests.apiserver.replica import eventually
from tests.kingress.builders import build
from tests.serving.cluster import config_map, configure

pytestmark = pytest.mark.virtual_clock

AUTOMATIC = config_map("config-network", {"autocreate-cluster-domain-claims": "true"})
TARGET = {"apiVersion": "serving.knative.dev/v1", "kind": "Service", "name": "hello"}


def mapping(domain, **meta):
    version = "serving.knative.dev/v1beta1"
    return build(version, "DomainMapping", domain, "team-a", meta=meta, spec={"ref": TARGET})


def claim(domain, namespace, user=""):
    meta = {"name": domain, "labels": {USER_LABEL: user} if user else {}}
    kind = {"apiVersion": "networking.internal.knative.dev/v1alpha1", "kind": "ClusterDomainClaim"}
    return {**kind, "metadata": meta, "spec": {"namespace": namespace}}


def list_claims(cluster):
    return set(cluster.list_names("networking.internal.knative.dev", "clusterdomainclaims"))


@pytest.mark.asyncio
async def test_automatic_claims_are_released_without_a_finalizer(cluster):
    server, domains = cluster.server, {"new.example.org", "old.example.org"}
    old = mapping("old.example.org", finalizers=[FINALIZER])
    server.put(AUTOMATIC, mapping("new.example.org"), old, claim("old.example.org", "team-a"))
    async with cluster.run():
        await eventually("the claims", lambda: list_claims(cluster) == domains)
        await cluster.settle()
        for domain in domains:
            assert not server.get("DomainMapping", domain)["metadata"].get("finalizers")
            assert USER_LABEL in labels_of(server.get("ClusterDomainClaim", domain, ""))
        server.delete("DomainMapping", "new.example.org")
        await eventually("the release", lambda: list_claims(cluster) == {"old.example.org"})
    server.delete("DomainMapping", "old.example.org")
    assert not server.get("DomainMapping", "old.example.org")
    async with cluster.run():
        await eventually("the late release", lambda: not list_claims(cluster))


@pytest.mark.asyncio
async def test_claims_that_others_manage_stay(cluster):
    kept = (
        claim("reserved.example.org", "team-a"),
        claim("reassigned.example.org", "team-b", user="team-a"),
        claim("unwatched.example.org", "team-b", user="team-b"),
    )
    cluster.server.put(AUTOMATIC, *kept, claim("unused.example.org", "team-a", user="team-a"))
    async with cluster.run(configure(namespaces=("team-a",))):
        await eventually("the release", lambda: "unused.example.org" not in list_claims(cluster))
        await cluster.settle()
    assert list_claims(cluster) == {obj["metadata"]["name"] for obj in kept}
