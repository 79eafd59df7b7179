"""Each step of the guides passes the pull request gate without a token, in each of its set-ups."""

import json
import re
from pathlib import Path

import pytest
import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS
from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.repository.files import ALL, commit, obj, write
from tests.envoy import tag_guide

GUIDES = Path(__file__).parents[3] / "docs/guides"
FILE = "iris.yaml"
PLAN = "ingressctl.dev/rollout"
KSERVE_LABEL, KNATIVE_LABEL = "networking.kserve.io/visibility", "networking.knative.dev/visibility"
ROUTED = [
    (setup, provider) for setup in ("beside", "ingressctl") for provider in ("istio", "gateway_api")
]
ROUTED.append(("ingressctl", "envoy"))


def read_block(guide, text):
    """Return the first YAML block of a guide that contains the text."""
    blocks = re.findall(r"```yaml\n(.*?)```", (GUIDES / guide).read_text(), re.DOTALL)
    return yaml.safe_load(next(block for block in blocks if text in block))


class Branch:
    """A repository with the service `iris`, in which each edit is checked and then committed."""

    def __init__(self, mode, setup, provider=""):
        self.mode, self.setup = mode, setup
        controller = {"setup": setup} | ({"provider": provider} if provider else {})
        if (setup, mode) == ("beside", "Knative"):
            controller["write"] = "routes,rollouts"
        ingress = {**KSERVE_DEFAULTS["ingress"], "ingressDomain": "example.com"}
        if setup == "beside":
            ingress |= {"disableIngressCreation": True, "disableIstioVirtualHost": True}
        data = {
            key: json.dumps(value)
            for key, value in (KSERVE_DEFAULTS | {"ingress": ingress}).items()
        }
        service = yaml.safe_load(tag_guide.FIRST)
        service["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": mode}
        write({".ingressctl.yaml": {"controller": controller}, FILE: service})
        if setup != "ingressctl":  # its chart writes the ConfigMap
            config = obj("v1", "ConfigMap", "inferenceservice-config", "kserve", data=data)
            write({"config.yaml": config})
        commit()

    @property
    def service(self):
        return yaml.safe_load(Path(FILE).read_text())

    def merge(self):
        result = run("check", *ALL, "--against", "git:HEAD", "--prune")
        assert result.code == 0, f"{Path(FILE).read_text()}\n{result.out}{result.err}"
        commit()

    def add(self, name, manifest):
        write({name: manifest})
        self.merge()

    def patch(self, **patch):
        self.add(FILE, apply_merge_patch(self.service, patch))

    def annotate(self, annotations):
        self.patch(metadata={"annotations": annotations})

    def set_model(self, version, **fields):
        model = {"storageUri": f"gs://models/iris/{version}"}
        self.patch(spec={"predictor": {"model": model, **fields}})

    def run_canary(self, *words):
        result = run("canary", "iris", *words, "-f", FILE)
        assert result.code == 0, result.err
        self.merge()

    def add_canary(self, *, has_traffic=True):
        if self.mode == "Knative":
            self.set_model(2, canaryTrafficPercent=10 if has_traffic else 0)
        else:
            (canary,) = read_block("canaries.md", "trafficPercent")["spec"]["canary"]
            self.patch(spec={"canary": [canary if has_traffic else canary | {"trafficPercent": 0}]})

    def promote(self):
        """Where KServe manages Standard-mode pods, a promotion takes two edits."""
        self.run_canary("promote")
        if self.service["spec"].get("canary"):
            self.run_canary("promote")


def in_setups(*others):
    """Run a test wherever ingressctl writes the routes, and in Knative mode in `others`."""
    values = [(mode, *item) for item in ROUTED for mode in ("Standard", "Knative")]
    values += [("Knative", setup, "") for setup in others]
    return pytest.mark.parametrize(("mode", "setup", "provider"), tiers.sample(values, 2))


@in_setups("kserve", "rollouts")
def test_a_canary_is_raised_and_promoted(mode, setup, provider):
    branch = Branch(mode, setup, provider)
    branch.add_canary()
    branch.run_canary("set", "50")
    branch.promote()


@in_setups("kserve", "rollouts")
def test_a_canary_is_rolled_back(mode, setup, provider):
    branch = Branch(mode, setup, provider)
    first = branch.service
    branch.add_canary()
    branch.run_canary("abort")
    if setup == "kserve":
        branch.set_model(1)
    branch.add(FILE, first)


@in_setups("rollouts")
def test_a_canary_is_reverted(mode, setup, provider):
    branch = Branch(mode, setup, provider)
    first = branch.service
    branch.add_canary()
    branch.add(FILE, first)


@pytest.mark.parametrize(("setup", "provider"), tiers.sample(ROUTED))
def test_a_canary_is_called_by_a_transformer(setup, provider):
    branch = Branch("Standard", setup, provider)
    block = yaml.safe_dump(read_block("canaries.md", "--predictor_host"))
    branch.patch(**yaml.safe_load(block.replace("NAMESPACE", "demo").replace("NAME", "iris")))
    branch.add_canary()
    branch.promote()


@in_setups("kserve")
@pytest.mark.parametrize("has_transformer", [False, True], ids=["direct", "transformer"])
def test_a_tagged_canary_is_promoted(mode, setup, provider, has_transformer):
    branch = Branch(mode, setup, provider)
    branch.annotate(read_block("tag-routing.md", "enable-tag-routing"))
    if has_transformer and setup != "kserve":
        branch.patch(spec=read_block("tag-routing.md", "PROPAGATE_HEADERS"))
    branch.add_canary(has_traffic=False)
    branch.run_canary("set", "20")
    branch.promote()


def edit_plan(branch, **fields):
    plan = yaml.safe_load(branch.service["metadata"]["annotations"][PLAN])
    return {"annotations": {PLAN: yaml.safe_dump(plan | fields)}}


@in_setups("rollouts")
def test_a_plan_rolls_out_a_model_and_is_skipped_for_a_fix(mode, setup, provider):
    branch = Branch(mode, setup, provider)
    example = read_block("rollouts.md", "kind: InferenceService")
    rows = (GUIDES.parents[1] / "examples/iris/requests.jsonl").read_text()
    requests = obj("v1", "ConfigMap", "iris-requests", "demo", data={"requests.jsonl": rows})
    branch.add("requests.yaml", requests)
    branch.annotate(example["metadata"]["annotations"] | branch.service["metadata"]["annotations"])
    if mode == "Knative":
        branch.set_model(2)
        branch.set_model(3)
    else:
        (canary,) = example["spec"]["canary"]
        for version in (2, 3):
            canary["predictor"]["model"]["image"] = f"registry.example.com/iris:{version}"
            branch.patch(spec={"canary": [canary]})
    branch.patch(metadata=edit_plan(branch, **read_block("rollouts.md", "gates:")))
    branch.patch(metadata=edit_plan(branch, attempt=2))
    if mode == "Standard":  # what `promote` writes once the cluster has accepted the model
        promoted = {"predictor": {"model": canary["predictor"]["model"]}}
        if setup == "beside":
            branch.patch(spec=promoted)
        branch.patch(spec=promoted | {"canary": None})
    fixed = {"predictor": {"model": {"storageUri": "gs://models/iris/4"}}}
    branch.patch(metadata=edit_plan(branch, skip="INC-1234"), spec=fixed)


@in_setups()
def test_a_model_is_made_private_and_published_by_a_graph(mode, setup, provider):
    branch = Branch(mode, setup, provider)
    branch.patch(metadata={"labels": dict.fromkeys((KSERVE_LABEL, KNATIVE_LABEL), "cluster-local")})
    peer = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "shop"}}}
    if mode == "Standard":
        pods = {"matchLabels": {"serving.kserve.io/inferenceservice": "iris"}}
        spec = {"podSelector": pods, "ingress": [{"from": [peer, {"podSelector": {}}]}]}
        branch.add(
            "policy.yaml", obj("networking.k8s.io/v1", "NetworkPolicy", "shop", "demo", spec=spec)
        )
    nodes = {"root": {"routerType": "Sequence", "steps": [{"serviceName": "iris"}]}}
    graph = obj(
        "serving.kserve.io/v1alpha1", "InferenceGraph", "pipeline", "demo", spec={"nodes": nodes}
    )
    graph["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": mode}
    graph["metadata"]["labels"] = {KSERVE_LABEL: "exposed"}
    branch.add("graph.yaml", graph)


@pytest.mark.parametrize(("setup", "provider"), tiers.sample(ROUTED))
def test_one_component_is_made_private(setup, provider):
    branch = Branch("Knative", setup, provider)
    container = {"name": "kserve-container", "image": "registry.example.com/prepare:1"}
    branch.patch(spec={"transformer": {"containers": [container]}})
    branch.patch(spec={"predictor": {"labels": {KNATIVE_LABEL: "cluster-local"}}})
