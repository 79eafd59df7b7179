"""Each difference from KServe follows its own switch, whatever the state of the others."""

import pytest

from ingressctl.api.switches import Switch
from tests.unit.specification import PATH_TEMPLATE, Cluster

KNATIVE_URL, STANDARD_URL = "http://iris.demo.example.com/", "http://iris-demo.example.com/"
CANARY = "canary: [{trafficPercent: 20, predictor: {name: blue}}]"


def has_short_hosts(compat):
    return "iris.demo" in Cluster(mode="Knative", compat=compat).list_hosts("edge/local")


def ignores_case(compat):
    return bool(Cluster(compat=compat).send("http://IRIS-demo.example.com/"))


def strips_dot(compat):
    cluster = Cluster(compat=compat, ingress={"domainTemplate": "{{ .Name }}.example.com."})
    return cluster.status["url"] == "http://iris.example.com"


def names_missing_label(compat):
    cluster = Cluster(compat=compat, ingress={"domainTemplate": "{{ .Name }}.{{ .Labels.a }}.test"})
    return "which iris" in str((cluster.status["conditions"], cluster.result.errors))


def replaces_whole_domains(compat):
    ingress = {
        "domainTemplate": "{{ .Name }}.myexample.com",
        "additionalIngressDomains": ["a.test"],
    }
    return "iris.mya.test" not in Cluster(compat=compat, ingress=ingress).list_hosts()


def reads_both_labels(compat):
    manifest = "metadata: {labels: {networking.knative.dev/visibility: cluster-local}}"
    return not Cluster(manifest, compat=compat).list_hosts()


def knows_cluster_domain(compat):
    ingress = {"ingressDomain": "svc.corp.lan"}
    return not Cluster(compat=compat, ingress=ingress, cluster_domain="corp.lan").list_hosts()


def forwards_host(compat):
    return "x-forwarded-host" in Cluster(mode="Knative", compat=compat).send(KNATIVE_URL).headers


def disables_retries(compat):
    return Cluster(mode="Knative", compat=compat).send(KNATIVE_URL).rule.retries == 0


def omits_dead_paths(compat):
    manifest = "metadata: {labels: {networking.knative.dev/visibility: cluster-local}}"
    cluster = Cluster(manifest, mode="Knative", compat=compat, ingress=PATH_TEMPLATE)
    return "example.com" not in cluster.get("VirtualService")["spec"]["hosts"]


def splits_only_predictor(compat):
    cluster = Cluster(f"spec: {{transformer: {{}}, {CANARY}}}", compat=compat)
    return len(cluster.get_weights(STANDARD_URL)) == 1


def uses_canary_port(compat):
    metadata = {"namespace": "demo", "name": "iris-blue-predictor"}
    spec = {"ports": [{"name": "http", "port": 81}]}
    service = {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}
    options = {"objects": [service], "write": frozenset({"routes"})}
    cluster = Cluster(f"spec: {{{CANARY}}}", compat=compat, **options)
    return "iris-blue-predictor:81" in cluster.get_weights(STANDARD_URL)


@pytest.mark.parametrize(
    ("switch", "has_effect"),
    [
        (Switch.SHORT_CLUSTER_HOSTS, has_short_hosts),
        (Switch.SHORT_CLUSTER_HOSTS, ignores_case),
        (Switch.STRIP_TRAILING_DOT, strips_dot),
        (Switch.REPORT_MISSING_TEMPLATE_KEY, names_missing_label),
        (Switch.LONGEST_DOMAIN_MATCH, replaces_whole_domains),
        (Switch.BOTH_VISIBILITY_LABELS, reads_both_labels),
        (Switch.CUSTOM_CLUSTER_DOMAIN, knows_cluster_domain),
        (Switch.FORWARD_ORIGINAL_HOST, forwards_host),
        (Switch.DISABLE_DEFAULT_RETRIES, disables_retries),
        (Switch.NO_PRIVATE_PATH_ROUTES, omits_dead_paths),
        (Switch.SPLIT_PREDICTOR_ONLY, splits_only_predictor),
        (Switch.CANARY_SERVICE_PORTS, uses_canary_port),
    ],
)
def test_a_switch_alone_decides(switch, has_effect):
    assert has_effect(f"kserve,+{switch.value}")
    assert not has_effect(f"better,-{switch.value}")
