"""A change of domain in a release that is rendered without access to the cluster, as by Argo CD."""

import json

import pytest
import yaml

from e2e import charts, terminal
from e2e.addons import chart, istio, manifests
from e2e.bed import bed as beds
from e2e.bed import go_modules, poll
from e2e.terminal import Terminal
from ingressctl.reconcile.resources import rbac

PARTS = (beds.CRDS, beds.CONTROLLERS)
PAGE = terminal.ROOT / "docs" / "guides" / "deployers.md"
MODEL = """
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris, namespace: default}
spec:
  predictor:
    containers: [{name: kserve-container, image: echo}]
"""


@pytest.fixture(scope="module")
def shell(bed, pods):
    charts.require_helm()
    return Terminal(bed)


def read_example(heading):
    return {
        obj["kind"]: obj for obj in yaml.safe_load_all(terminal.read_block(heading, "yaml", PAGE))
    }


def serve_model(bed, shell, secret):
    manifests.wait_for_deployments(bed, charts.NAMESPACE)
    bed.apply(MODEL)
    shell.run(f"""
        kubectl wait isvc/iris --for=condition=Ready --timeout=2m
        kubectl get secret {secret} -o=jsonpath='{{.data.tls\\.crt}}' | base64 -d > gateway.crt
    """)


def fetch_host(shell, address, host, flags=""):
    """Return the host that the model saw, trusting only the certificate that was saved."""
    command = f"curl -fsS --cacert gateway.crt --connect-to ::{address}: {flags} https://{host}/"
    return json.loads(shell.run(command))["host"]


def test_argo_cd_keeps_held_hosts_and_their_certificate(bed, shell):
    application = read_example("Install with Argo CD")["Application"]
    crds = go_modules.load_manifests(go_modules.ARGO_CD, "manifests/crds/application-crd.yaml")
    bed.add_crds(list(crds))
    bed.kubectl("create", "namespace", "argocd")
    bed.kubectl("create", "--validate=strict", "-f=-", stdin=json.dumps(application))

    definitions, source = application["spec"]["sources"]
    name, namespace = (
        application["metadata"]["name"],
        application["spec"]["destination"]["namespace"],
    )
    (shell.folder / "values.json").write_text(json.dumps(source["helm"]["valuesObject"]))
    files = ",".join(f"{source['path']}/{file}" for file in source["helm"]["valueFiles"])
    apply = "kubectl apply --server-side --force-conflicts --field-manager=argocd-controller -f"

    def sync(domain):
        render = (
            f"helm template {name} {source['path']} -n {namespace} -f {files},values.json "
            f"--kube-version=1.34.0 --set replicas=1,massChangeGuard.minServices=1 "
            f"--set configuration.ingress.ingressDomain={domain}"
        )
        # A volume at /tmp could hide this checkout from the simulated pods.
        shell.run(f"{render} | sed 's|/tmp\\b|/var/tmp|g' | {apply} -")

    def read_hold():
        args = ("configmap", rbac.BASELINE, "-n", namespace, f"-o=jsonpath={{.data.{namespace}}}")
        return json.loads(bed.kubectl("get", *args, "--ignore-not-found") or "{}").get("held")

    def wait_for(description, condition):
        return poll.until(description, condition, seconds=60, interval=poll.KUBECTL_INTERVAL)

    address = istio.install(bed)
    shell.run(f"kubectl create namespace {namespace} --dry-run=client -o=json | {apply} -")
    shell.run(f"{apply} {definitions['path']}/")
    sync("example.com")
    secret = "-n istio-system ingressctl-ingressctl-self-signed"
    serve_model(bed, shell, secret)
    assert shell.check() == []
    wait_for("the baseline", lambda: read_hold() is not None)

    sync("example.org")
    change = wait_for("the hold", read_hold)
    shell.run(f"curl -fsS --retry 30 --retry-all-errors -H Host:iris-default.example.org {address}")
    assert fetch_host(shell, address, "iris-default.example.com") == "iris-default.example.com"

    approval = f"ingressctl.dev/approve-change={change}"
    bed.kubectl("annotate", "configmap/inferenceservice-config", "-n", namespace, approval)
    wait_for(
        "the approval", lambda: "example.org" in shell.run(f"kubectl get secret {secret} -oyaml")
    )
    serve_model(bed, shell, secret)
    host = "iris-default.example.org"
    assert fetch_host(shell, address, host, "--retry 30 --retry-all-errors") == host
    chart.check_controllers(bed)
