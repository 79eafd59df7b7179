"""On real Istio, a service becomes private although other writes wait or fail, and public again."""

import pytest

from e2e.addons import manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history import installations
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)
LAYERS = (installations.ISTIO,)
LABEL = "networking.knative.dev/visibility"
PREDICTOR = {"model": scenarios.build_model("v1")}
DENY_NEW_TEMPLATES = """
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: frozen-templates}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [serving.knative.dev], apiVersions: [v1], operations: [UPDATE],
         resources: [services]}
  validations:
    - expression: object.spec.template == oldObject.spec.template
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: frozen-templates}
spec:
  policyName: frozen-templates
  validationActions: [Deny]
  matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: denied}}}
"""


@pytest.fixture(scope="module")
def shell(bed, pods, layer):
    return layer.install(bed)


def wait_for_status(status, namespace, *names):
    def has_status():
        hosts = (f"{name}-{namespace}.example.com" for name in names)
        return {scenarios.fetch(host, "/", b"{}")[0] for host in hosts} == {status}

    seconds = manifests.ROLLOUT_SECONDS
    poll.until(f"{names} answer {status}", has_status, seconds=seconds, interval=1)


def test_a_transformer_that_is_kept_for_a_graph_closes(bed, shell, layer):
    layer.add_namespace(bed, "kept")
    transformer = {"containers": [{"name": "kserve-container", "image": "echo"}]}
    scenarios.deploy(bed, "iris", "Knative", "kept", predictor=PREDICTOR, transformer=transformer)
    step = {"serviceUrl": "http://iris-transformer.kept.svc.cluster.local/"}
    nodes = {"root": {"routerType": "Sequence", "steps": [step]}}
    scenarios.deploy(bed, "chain", "Standard", "kept", nodes=nodes)
    scenarios.deploy(bed, "iris", "Knative", "kept", predictor=PREDICTOR)
    wait_for_status(200, "kept", "iris", "iris-predictor", "iris-transformer", "chain")

    shell.run(f"kubectl label isvc iris -n kept {LABEL}=cluster-local")
    wait_for_status(404, "kept", "iris", "iris-predictor", "iris-transformer", "chain")
    shell.run("kubectl label inferencegraph chain -n kept networking.kserve.io/visibility=exposed")
    wait_for_status(200, "kept", "chain")

    shell.run(f"kubectl label isvc iris -n kept {LABEL}-")
    wait_for_status(200, "kept", "iris", "iris-predictor", "chain")
    bed.kubectl("delete", "namespace", "kept", "--wait=false")


def test_a_service_whose_update_is_denied_closes(bed, shell, layer):
    layer.add_namespace(bed, "denied")
    bed.apply(DENY_NEW_TEMPLATES)
    scenarios.deploy(bed, "iris", "Knative", "denied", predictor=PREDICTOR)
    edit = '{"spec": {"predictor": {"model": {"storageUri": "gs://models/next"}}}}'
    is_refused = "jsonpath={.status.conditions[?(@.type=='Ready')].reason}=WriteRefused"
    bed.kubectl("patch", "isvc/iris", "-n=denied", "--type=merge", "-p", edit)
    bed.kubectl("wait", "isvc/iris", "-n=denied", f"--for={is_refused}")
    names = ("iris", "iris-predictor", "latest-iris-predictor")
    wait_for_status(200, "denied", *names)

    shell.run(f"kubectl label isvc iris -n denied {LABEL}=cluster-local")
    wait_for_status(404, "denied", *names)

    bed.kubectl("delete", "validatingadmissionpolicybinding", "frozen-templates")
    shell.run(f"kubectl label isvc iris -n denied {LABEL}-")
    wait_for_status(200, "denied", *names)
