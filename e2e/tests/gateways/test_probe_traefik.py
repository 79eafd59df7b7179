"""`probe` on real Traefik, with faults in a configuration file that no object shows."""

import json

import pytest

from e2e import charts, controllers, probes
from e2e.addons import manifests, traefik
from e2e.bed import bed as beds
from e2e.bed import helm
from e2e.pods import objects
from e2e.probes import NAMESPACE, build_service, get_host
from tests import tls

PARTS = (beds.CRDS, beds.CONTROLLERS)
FLAGS = (
    f"--config-namespace={charts.NAMESPACE}",
    "--write=routes,workloads",
    "--providers=ingress",
)
INGRESS = {"ingressClassName": "nginx", "urlScheme": "https", "ingressTLSSecretName": "models"}
VALUES = {
    **helm.load_values("gateway-api"),
    "providers": ["ingress", "gateway_api"],
    "provider": "ingress",
    "configuration": {"create": True, "ingress": INGRESS},
    "gatewayResource": {"create": False},
    "tls": {"enabled": False},
    "knative": {"enabled": True, "ingressClasses": ["gateway-api"]},
}
NGINX = "nginx.ingress.kubernetes.io"
USER = "user:{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M="
SECOND_ADDRESS = "10.96.0.101"


@pytest.fixture(scope="module")
def images():
    return traefik.build_images()


@pytest.fixture(scope="module")
def config_file(bed):
    path = bed.folder / "traefik" / "dynamic.yaml"
    path.parent.mkdir()
    path.write_text("{}")
    return path


@pytest.fixture(scope="module")
def authority():
    return tls.Authority()


@pytest.fixture(scope="module")
def prober(bed, pods, config_file, authority):
    charts.require_helm()
    charts.make_namespaces(bed)
    traefik.install_as_nginx(
        bed, f"--providers.file.filename={config_file}", "--entrypoints.second.address=:81"
    )
    ports = [{"name": "http", "port": 80, "targetPort": 81}, {"name": "https", "port": 443}]
    second = objects.build_service(
        "second", namespace=traefik.NAME, type="LoadBalancer", selector=traefik.LABELS, ports=ports
    )
    users = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "users", "namespace": NAMESPACE},
        "stringData": {"auth": USER},
    }
    certificate = authority.issue_secret(NAMESPACE, "models", "*.example.com")
    config = (obj for obj in charts.render(VALUES) if obj["kind"] == "ConfigMap")
    manifests.apply(bed, [second, users, certificate, *config])
    manifests.expose(bed, traefik.NAME, "second", SECOND_ADDRESS)
    controllers.start_controller(bed, *FLAGS, values=VALUES)
    password = {f"{NGINX}/auth-type": "basic", f"{NGINX}/auth-secret": "users"}
    services = [
        build_service("open"),
        build_service("other"),
        build_service("secret", labels=probes.PRIVATE),
        build_service("locked", password),
    ]
    manifests.apply(bed, services)
    bed.kubectl("wait", "isvc", "--all", "-n", NAMESPACE, "--for=condition=Ready", "--timeout=3m")
    (bed.folder / "ca.pem").write_bytes(authority.pem)
    return probes.Prober(bed, bed.folder / "ca.pem", FLAGS[:1])


def plant(bed, config_file, *routers, **sections):
    """Give Traefik routers that outrank those of the Ingresses."""
    address = bed.kubectl(
        "get", "service/open-predictor", "-n", NAMESPACE, "-o=jsonpath={.spec.clusterIP}"
    )
    http = {
        "routers": {
            f"r{n}": {"priority": 9999, "service": "model", **item}
            for n, item in enumerate(routers)
        },
        "services": {
            "model": {"loadBalancer": {"servers": [{"url": f"http://{address}"}]}},
            "nothing": {"loadBalancer": {"servers": [{"url": "http://127.0.0.1:1"}]}},
        },
        "middlewares": {"password": {"basicAuth": {"users": [USER]}}},
    }
    config_file.write_text(json.dumps({"http": http, **sections}))


def match(name):
    return {"rule": f"Host(`{get_host(name)}`)", "tls": {}}


def test_a_healthy_cluster_is_clean(prober):
    report = prober.expect(set())
    seen = {(item["url"], item["status"]) for item in report["probes"]}
    assert seen >= {
        (f"https://{get_host('open')}", 200),
        (f"http://{get_host('open')}", 308),
        (f"https://{get_host('locked')}", 401),
        (f"https://{get_host('secret')}", 404),
    }
    url = f"https://{get_host('open')}/v1/models/open:predict"
    assert prober.run("explain", url, "-d", "{}", "--send")["sent"]["status"] == 200


def test_faults_in_the_routing(bed, prober, config_file):
    plant(
        bed,
        config_file,
        match("open") | {"service": "nothing"},
        match("other") | {"middlewares": ["password"]},
        match("locked"),
        {"rule": f"Host(`secret-predictor.{NAMESPACE}.svc.cluster.local`)"},
    )
    prober.expect(
        {("IC9001", "open"), ("IC9006", "other"), ("IC9004", "locked"), ("IC9003", "secret")}
    )


def test_an_expired_certificate(bed, prober, config_file, authority):
    chain, key = authority.issue(get_host("other"), days=-1)
    certificate = {"certFile": chain.decode(), "keyFile": key.decode()}
    plant(bed, config_file, match("other"), tls={"certificates": [certificate]})
    prober.expect({("IC9002", "other")})


def test_a_second_address_without_the_redirect(bed, prober, config_file):
    plant(bed, config_file, {"rule": match("open")["rule"], "entryPoints": ["second"]})
    addresses = (f"--gateway={manifests.LOAD_BALANCER}", f"--gateway={SECOND_ADDRESS}")
    prober.expect({("IC9007", "open"), ("IC9011", "open")}, *addresses)


def test_hosts_without_dns_records(prober):
    prober.expect({("IC9008", "other")}, "other", "-n", NAMESPACE, "--dns")
