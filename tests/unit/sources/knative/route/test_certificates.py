from ingressctl.extensions.serving.resources import CERTIFICATE, KINGRESS, ROUTE, SERVICE
from tests.unit.sources.knative.route.cluster import LATEST, Cluster

HOST = "iris.ml.example.com"
TLS = {"external-domain-tls": "Enabled"}
TAG = {"revisionName": "iris-1", "tag": "z"}
CHALLENGE = {
    "url": f"http://{HOST}/.well-known/acme-challenge/token",
    "serviceNamespace": "ml",
    "serviceName": "solver",
    "servicePort": 8089,
}


def list_certificates(cluster):
    found = cluster.snapshot.list(CERTIFICATE.identity)
    return {obj["spec"]["dnsNames"][-1]: obj["metadata"]["name"] for obj in found}


def test_a_host_is_served_over_http_until_its_certificate_is_ready():
    cluster = Cluster(TLS)
    cluster.route()
    cluster.report(CERTIFICATE, "route-iris", "Unknown", http01Challenges=[CHALLENGE])
    assert cluster.get_condition("CertificateProvisioned") == ("True", "HTTPDowngrade")
    assert cluster.get(ROUTE)["status"]["url"] == f"http://{HOST}"
    assert cluster.list_public_rules()[HOST][0]["splits"][0]["serviceName"] == "solver"
    cluster.report(CERTIFICATE, "route-iris")
    assert cluster.get(ROUTE)["status"]["url"] == f"https://{HOST}"
    assert len(cluster.list_public_rules()[HOST]) == 1
    assert cluster.get(KINGRESS)["spec"]["tls"][0]["secretName"] == "route-iris"


def test_a_ready_certificate_does_not_hide_a_failed_one():
    cluster = Cluster({**TLS, "http-protocol": "Redirected"})
    cluster.route(LATEST, TAG)
    names = list_certificates(cluster)
    cluster.report(CERTIFICATE, names[HOST], "False")
    cluster.report(CERTIFICATE, names[f"z-{HOST}"])
    assert cluster.get_condition() == ("False", "CertificateProvisionFailed")


def test_the_certificate_of_a_removed_tag_is_deleted():
    cluster = Cluster(TLS)
    cluster.route(LATEST, TAG)
    cluster.route()
    assert list(list_certificates(cluster)) == [HOST]


def test_a_wildcard_certificate_replaces_the_routes_own():
    cluster = Cluster(TLS)
    metadata = {"labels": {"networking.knative.dev/wildcardDomain": "example.com"}}
    spec = {"dnsNames": ["*.ml.example.com"], "secretName": "wildcard"}
    cluster.apply(CERTIFICATE, "wildcard", metadata=metadata, spec=spec)
    cluster.report(CERTIFICATE, "wildcard")
    cluster.route()
    assert list(list_certificates(cluster)) == ["*.ml.example.com"]
    assert cluster.get(KINGRESS)["spec"]["tls"] == [
        {"hosts": [HOST], "secretName": "wildcard", "secretNamespace": "ml"}
    ]


def test_cluster_local_tls_changes_only_the_address():
    cluster = Cluster({"cluster-local-domain-tls": "Enabled"})
    cluster.route()
    assert cluster.get_condition("CertificateProvisioned") == ("Unknown", "CertificateNotReady")
    cluster.report(CERTIFICATE, "route-iris-local")
    status = cluster.get(ROUTE)["status"]
    assert status["address"]["url"] == "https://iris.ml.svc.cluster.local"
    assert status["url"] == f"http://{HOST}"


def test_a_tenant_gets_no_certificate_for_a_denied_host():
    cluster = Cluster(TLS)
    cluster.restrict_hosts(HOST)
    cluster.route(LATEST, TAG)
    assert list(list_certificates(cluster)) == [HOST]


def test_a_certificate_of_another_owner_is_not_used():
    cluster = Cluster(TLS)
    cluster.apply(CERTIFICATE, "route-iris", spec={"dnsNames": [HOST]})
    cluster.route()
    assert cluster.get_condition() == ("False", "CertificateNotOwned")
    assert cluster.get(SERVICE)
    assert not cluster.get(KINGRESS)


def test_a_bad_target_does_not_downgrade_the_url():
    cluster = Cluster(TLS)
    cluster.route()
    cluster.report(CERTIFICATE, "route-iris")
    cluster.route({"revisionName": "typo", "percent": 100})
    assert cluster.get(ROUTE)["status"]["url"] == f"https://{HOST}"
