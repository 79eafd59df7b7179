"""Build the models and Applications of a repository that Argo CD deploys, and check it."""

from tests.cli.cli_runner import run
from tests.cli.repository.files import obj

GATE = ("check", "--prune", "--setup", "kserve")
PRIVATE = {"networking.knative.dev/visibility": "cluster-local"}
OPENED = "[IC3502]"


def build_model(name="oak", labels=PRIVATE):
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": f"gs://models/{name}/1"}
    spec = {"predictor": {"model": model}}
    service = obj("serving.kserve.io/v1beta1", "InferenceService", name, "lab", spec=spec)
    return service | {"metadata": service["metadata"] | {"labels": labels}}


def build_application(name, path="", url="https://git.example.com/ml/serving.git"):
    destination = {"server": "https://kubernetes.default.svc", "namespace": "lab"}
    spec = {"destination": destination, "source": {"repoURL": url, "path": path or name}}
    return obj("argoproj.io/v1alpha1", "Application", name, "argocd", spec=spec)


def check(against="git:HEAD", inputs=("-f", ".", "-R")):
    return run(*GATE, *inputs, "--against", against)
