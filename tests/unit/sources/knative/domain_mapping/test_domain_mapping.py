import pytest

from ingressctl.api.knative import ingresses
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving.resources import (
    CERTIFICATE,
    DOMAIN_CLAIM,
    DOMAIN_MAPPING,
    KINGRESS,
    SERVICE,
)
from ingressctl.sources.knative.common import private_rules
from ingressctl.sources.knative.domain_mapping import kingress
from ingressctl.sources.knative.domain_mapping.reconcile import FINALIZER
from tests.unit.sources.knative.route.cluster import LATEST, PRIVATE, Cluster

DOMAIN = "iris.example.org"
AUTOMATIC = {"autocreate-cluster-domain-claims": "true"}
TARGET = {"apiVersion": "serving.knative.dev/v1", "kind": "Route", "name": "iris"}


def build_cluster(network=AUTOMATIC, **spec):
    cluster = Cluster(network)
    cluster.route()
    cluster.apply(DOMAIN_MAPPING, DOMAIN, spec={"ref": TARGET, **spec})
    return cluster


def get_ready(cluster, namespace="ml"):
    return cluster.get_condition("Ready", DOMAIN_MAPPING, DOMAIN, namespace)


def test_a_domain_is_claimed_and_forwarded_to_the_route():
    cluster = build_cluster()
    cluster.serve(DOMAIN)
    assert get_ready(cluster) == ("True", "")
    assert cluster.get(DOMAIN_CLAIM, DOMAIN)["spec"] == {"namespace": "ml"}
    assert cluster.steps[DOMAIN].outcome.finalizers.add == (FINALIZER,)
    (path,) = cluster.list_public_rules(DOMAIN)[DOMAIN]
    assert path["rewriteHost"] == "iris.ml.svc.cluster.local"


def test_a_domain_waits_for_a_claim_from_an_administrator():
    cluster = build_cluster({})
    assert get_ready(cluster) == ("False", "DomainAlreadyClaimed")
    assert not cluster.get(KINGRESS, DOMAIN)
    cluster.apply(DOMAIN_CLAIM, DOMAIN, spec={"namespace": "ml"})
    assert cluster.get(KINGRESS, DOMAIN)


def test_another_namespace_cannot_take_a_claimed_domain():
    cluster = build_cluster()
    cluster.apply(DOMAIN_MAPPING, DOMAIN, "other", spec={"ref": TARGET})
    assert get_ready(cluster, "other") == ("False", "DomainAlreadyClaimed")
    assert cluster.get(DOMAIN_CLAIM, DOMAIN)["spec"] == {"namespace": "ml"}


def test_a_domain_is_released_when_its_claim_is_reassigned():
    cluster = build_cluster()
    cluster.apply(DOMAIN_CLAIM, DOMAIN, spec={"namespace": "other"})
    assert not cluster.get(KINGRESS, DOMAIN)


@pytest.mark.parametrize("is_automatic", [True, False])
def test_deletion_removes_only_an_automatic_claim(is_automatic):
    cluster = build_cluster()
    cluster.configure("config-network", dict.fromkeys(AUTOMATIC, str(is_automatic)))
    metadata = {"deletionTimestamp": "now", "finalizers": [FINALIZER]}
    cluster.apply(DOMAIN_MAPPING, DOMAIN, metadata=metadata)
    assert (cluster.get(DOMAIN_CLAIM, DOMAIN) is None) == is_automatic
    assert cluster.steps[DOMAIN].outcome.finalizers.remove == (FINALIZER,)


def test_a_tenant_cannot_claim_a_denied_host():
    cluster = Cluster(AUTOMATIC)
    cluster.restrict_hosts("example.com")
    cluster.apply(DOMAIN_MAPPING, DOMAIN, spec={"ref": TARGET})
    assert get_ready(cluster) == ("False", "HostNotAllowed")
    assert not cluster.get(DOMAIN_CLAIM, DOMAIN)


def test_a_target_in_another_namespace_is_refused():
    cluster = build_cluster()
    cluster.apply(DOMAIN_CLAIM, DOMAIN, spec={"namespace": "other"})
    cluster.apply(DOMAIN_MAPPING, DOMAIN, "other", spec={"ref": {**TARGET, "namespace": "ml"}})
    assert get_ready(cluster, "other") == ("False", "ResolveFailed")
    assert not cluster.get(KINGRESS, DOMAIN, "other")


def test_a_secret_in_the_spec_replaces_the_certificate():
    cluster = build_cluster({**AUTOMATIC, "auto-tls": "Enabled"}, tls={"secretName": "own"})
    assert not cluster.get(CERTIFICATE, DOMAIN)
    assert cluster.get(KINGRESS, DOMAIN)["spec"]["tls"][0]["secretName"] == "own"
    assert cluster.get(DOMAIN_MAPPING, DOMAIN)["status"]["url"] == f"https://{DOMAIN}"


def test_challenges_are_routed_during_a_renewal():
    cluster = build_cluster({**AUTOMATIC, "external-domain-tls": "Enabled"})
    backend = {"serviceNamespace": "ml", "serviceName": "solver", "servicePort": 8089}
    cluster.report(
        CERTIFICATE,
        DOMAIN,
        conditions=[{"type": kind, "status": "True"} for kind in ("Ready", "Renewing")],
        http01Challenges=[{"url": f"http://{DOMAIN}/token", **backend}],
    )
    assert cluster.list_public_rules(DOMAIN)[DOMAIN][0]["path"] == "/token"
    assert cluster.get(KINGRESS, DOMAIN)["spec"]["tls"]


DIRECT = {"domainmapping-direct-route-traffic": "enabled", "tag-header-based-routing": "enabled"}
PREVIEW = {"revisionName": "iris-0", "tag": "preview", "percent": 0}


def build_direct_cluster():
    cluster = build_cluster()
    cluster.release("iris-0")
    cluster.release("iris-1")
    cluster.route(LATEST, PREVIEW)
    cluster.configure("config-features", DIRECT)
    return cluster


def list_backends(cluster):
    paths = cluster.list_public_rules(DOMAIN)[DOMAIN]
    return [split["serviceName"] for path in paths for split in path["splits"]]


def test_a_direct_mapping_copies_the_routes_paths_and_keeps_the_host():
    cluster = build_direct_cluster()
    tagged, default = cluster.list_public_rules(DOMAIN)[DOMAIN]
    assert tagged["headers"] == {"Knative-Serving-Tag": {"exact": "preview"}}
    assert "rewriteHost" not in default
    assert default["splits"][0]["appendHeaders"] == {
        "Knative-Serving-Namespace": "ml",
        "Knative-Serving-Revision": "iris-1",
        "K-Original-Host": DOMAIN,
    }
    cluster.release("iris-2")
    assert list_backends(cluster) == ["iris-0", "iris-2"]


def test_a_direct_mapping_omits_a_private_tag():
    cluster = build_direct_cluster()
    cluster.apply(SERVICE, "preview-iris", metadata={"labels": PRIVATE})
    assert list_backends(cluster) == ["iris-1"]


def test_a_direct_mapping_that_cannot_be_reconciled_loses_a_private_tag():
    cluster = build_direct_cluster()
    placeholder = cluster.get(SERVICE, "preview-iris")
    labels = {**placeholder["metadata"]["labels"], **PRIVATE}
    labeled = {**placeholder, "metadata": {**placeholder["metadata"], "labels": labels}}
    reader = Reader(cluster.snapshot.overlay([labeled]), cluster.settings, providers={})
    (patch,) = kingress.find_visibility(cluster.get(DOMAIN_MAPPING, DOMAIN), reader).withdrawals
    (path,) = patch.body["spec"]["rules"][0]["http"]["paths"]
    assert path["splits"][0]["serviceName"] == "iris-1"


def test_a_mapping_of_a_kubernetes_service_is_never_direct():
    cluster = build_direct_cluster()
    cluster.apply(DOMAIN_MAPPING, DOMAIN, spec={"ref": {"apiVersion": "v1", "kind": "Service"}})
    (path,) = cluster.list_public_rules(DOMAIN)[DOMAIN]
    assert path["rewriteHost"] == "iris.ml.svc.cluster.local"


def test_a_copy_that_lags_behind_its_route_still_has_its_private_tags():
    cluster = build_direct_cluster()
    outdated = cluster.get(KINGRESS, DOMAIN)
    cluster.apply(SERVICE, "preview-iris", metadata={"labels": PRIVATE})
    for name in ("iris-2", "iris-3"):
        cluster.release(name)
    cluster.route(LATEST, {**PREVIEW, "revisionName": "iris-2"})
    reader = Reader(cluster.snapshot.overlay([outdated]), cluster.settings, providers={})
    rules = ingresses.parse_rules(outdated)
    assert private_rules.list_private_tags(outdated, rules, reader) == {"preview"}
