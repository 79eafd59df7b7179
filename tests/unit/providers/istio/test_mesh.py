"""Which pods Istio injects, and which TLS settings a subset inherits."""

import pytest

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.providers.istio import mesh


@pytest.mark.parametrize(
    ("label", "pod", "mode"),
    [
        (None, {}, "sidecar"),
        ("enabled", {}, "sidecar"),
        ("disabled", {}, "outside"),
        ("true", {}, "outside"),
        ("enabled", {"hostNetwork": True}, "outside"),
    ],
)
def test_a_pod_that_asks_for_a_sidecar(label, pod, mode):
    metadata = {"name": "a", "labels": {"istio-injection": label} if label else {}}
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}
    template = {"metadata": {"labels": {"sidecar.istio.io/inject": "true"}}, "spec": pod}
    deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "spec": {"template": template}}
    pods = mesh.Pods.of(deployment | {"metadata": {"name": "m", "namespace": "a"}})
    assert mesh.get_mode(pods, Reader(Snapshot.of([namespace]), Settings(), providers={})) == mode


@pytest.mark.parametrize(("port", "tls"), [(80, None), (81, {"mode": "DISABLE"})])
def test_the_settings_of_a_subsets_port_replace_the_inherited_tls(port, tls):
    by_port = {
        "portLevelSettings": [{"port": {"number": 80}, "loadBalancer": {"simple": "RANDOM"}}]
    }
    subsets = [{"name": "v1", "trafficPolicy": by_port}]
    rule = {"spec": {"trafficPolicy": {"tls": {"mode": "DISABLE"}}, "subsets": subsets}}
    assert mesh.get_tls(rule, port, "v1") == tls
