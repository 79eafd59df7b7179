"""Services that Flux or Argo CD manages: their pods, and the warnings of `canary`."""

import asyncio
import copy
import json

import pytest
import yaml

from ingressctl.api import deployer_metadata
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import ref_of
from ingressctl.cli.canary import deployers
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests import tiers
from tests.apiserver import builders
from tests.cli.canary_manifests import STANDARD
from tests.cli.cli_runner import run
from tests.controller.objects import ROUTER, graph
from tests.controller.steps import SERVICE
from tests.unit.plan.describe import owner_chains
from tests.unit.sources.kserve.inferenceservice.builders import NOW, settings

FLUX = {f"kustomize.toolkit.fluxcd.io/{k}": v for k, v in {"name": "ml", "namespace": "cd"}.items()}
HELM = {key.replace("kustomize", "helm"): value for key, value in FLUX.items()}
RECONCILE = "kustomize.toolkit.fluxcd.io/reconcile"
TRACKING = "argocd.argoproj.io/tracking-id"
MODE = "serving.kserve.io/deploymentMode"


def reconcile(owner, objects=(), **metadata):
    """Return all objects once the owner has this further metadata, and its workload's template."""
    owner, config = copy.deepcopy(owner), builders.config()
    config["data"]["router"] = json.dumps({"image": "router:1", **ROUTER})
    for field, values in metadata.items():
        owner["metadata"].setdefault(field, {}).update(values)
    snapshot = Snapshot.of(objects).overlay((config, owner))
    result = list(engine.run(snapshot, settings("better"), now=NOW).snapshot)
    (template,) = (obj["spec"]["template"] for obj in result if "template" in obj.get("spec", {}))
    return result, template


@pytest.fixture(params=["Standard", "Knative"])
def mode(request):
    return request.param


@pytest.fixture(params=[builders.service, graph])
def owner(request, mode):
    obj = request.param("iris")
    obj["metadata"] |= {"uid": "1", "annotations": {MODE: mode}}
    return obj


def test_control_keys_stay_out_of_pod_templates(owner):
    notes = {RECONCILE: "disabled", "link.argocd.argoproj.io/docs": "x", TRACKING: "y"}
    assert reconcile(owner, labels=FLUX, annotations=notes)[1] == reconcile(owner)[1]
    similar = {"notfluxcd.io/team": "a"}
    assert similar.items() <= reconcile(owner, labels=similar)[1]["metadata"]["labels"].items()


def test_keys_that_an_earlier_release_copied_are_kept(owner, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(deployer_metadata, "is_deployer_key", lambda _: False)
        objects, before = reconcile(owner, labels=FLUX, annotations={RECONCILE: "disabled"})
    assert RECONCILE in before["metadata"]["annotations"]
    children = [obj for obj in objects if ref_of(obj) != ref_of(owner)]
    for metadata in ({"labels": FLUX, "annotations": {RECONCILE: "enabled"}}, {"labels": HELM}, {}):
        assert reconcile(owner, children, **metadata)[1] == before


def test_a_key_that_is_set_for_the_pods_reaches_them(mode):
    obj, key = builders.service("iris", annotations={MODE: mode}), "link.argocd.argoproj.io/logs"
    objects = ()
    for url in ("old", "new"):
        obj["spec"]["predictor"]["annotations"] = {key: url}
        objects, template = reconcile(obj, objects)
        assert template["metadata"]["annotations"][key] == url


async def run_canary(kubeconfig, *words):
    flags = ("--kubeconfig", kubeconfig, "-n", "team-a")
    result = await asyncio.to_thread(run, "canary", "iris", *words, *flags)
    assert result.code == 0, result.err
    return result.err


@pytest.mark.parametrize(
    ("metadata", "manager", "remedy"),
    tiers.sample(
        [
            ({"labels": FLUX}, "x", "flux suspend kustomization ml -n cd"),
            ({"labels": HELM}, "x", "flux suspend helmrelease ml -n cd"),
            ({"labels": FLUX, "annotations": {RECONCILE: "Disabled"}}, "x", ""),
            (
                {"annotations": {TRACKING: "cd_ml:serving.kserve.io/InferenceService:team-a/iris"}},
                "x",
                "argocd app set cd/ml --sync-policy none",
            ),
            (
                {"annotations": {TRACKING: "ml:serving.kserve.io/InferenceService:team-a/b"}},
                "x",
                "",
            ),
            ({"labels": {"app.kubernetes.io/instance": "ml"}}, "argocd-controller", "app set ml"),
            ({"labels": {"app.kubernetes.io/instance": "ml"}}, "helm", ""),
        ],
        2,
    ),
)
async def test_canary_names_the_deployer(server, kubeconfig, metadata, manager, remedy):
    obj = yaml.safe_load(STANDARD)
    obj["metadata"]["namespace"] = "team-a"
    server.put(obj, {**owner_chains.RUNTIME, "metadata": {"name": "sklearn"}})
    server.patch(SERVICE, "iris", {"metadata": metadata}, manager=manager)
    for words in (("set", "blue=35"), ("abort",)):
        printed = await run_canary(kubeconfig, *words)
        assert remedy in printed
        assert ("same change in Git" in printed) == bool(remedy)
        assert "never resets" not in printed
    assert "Git" not in await run_canary(kubeconfig, "abort")  # nothing changes


@pytest.mark.parametrize("in_git", [{}, {"canaryTrafficPercent": 10}])
async def test_canary_reports_a_field_that_git_lacks(server, kubeconfig, in_git):
    obj = builders.service("iris", annotations={MODE: "Knative"})
    obj["metadata"]["labels"] = FLUX
    obj["spec"]["predictor"] |= in_git
    obj["status"] = {"components": {"predictor": {"latestRolledoutRevision": "iris-predictor-1"}}}
    server.put(obj, manager="kustomize-controller")
    text = "sets spec.predictor.canaryTrafficPercent, Flux Kustomization cd/ml never resets it"
    assert (text in await run_canary(kubeconfig, "set", "20")) == (not in_git)


@pytest.mark.parametrize("manager", ["ingressctl-canary", "kustomize-controller"])
def test_the_field_is_reported_again_while_the_command_owns_it(manager):
    fields = {"f:spec": {"f:predictor": {"f:canaryTrafficPercent": {}}}}
    metadata = {"labels": FLUX, "managedFields": [{"manager": manager, "fieldsV1": fields}]}
    before, after = (
        {"metadata": metadata, "spec": {"predictor": {"canaryTrafficPercent": percent}}}
        for percent in (20, 0)
    )
    warnings = " ".join(deployers.list_warnings(before, after))
    assert ("never resets" in warnings) == (manager == "ingressctl-canary")


async def test_an_abort_is_stored_even_if_the_controller_is_down(server, kubeconfig):
    obj = yaml.safe_load(STANDARD)
    obj["metadata"] |= {"namespace": "team-a", "labels": FLUX}
    obj["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] = "{canary: blue, steps: [weight: 30]}"
    obj["spec"]["canary"] = obj["spec"]["canary"][:1]
    running = rollouts.Progress("blue", "Progressing", 1, 1, 30, model="a.b")
    obj["status"] = rollouts.with_progress({}, running)
    server.put(obj, {**owner_chains.RUNTIME, "metadata": {"name": "sklearn"}})
    flags = ("--kubeconfig", kubeconfig, "-n", "team-a", "--timeout", "0.1s")
    result = await asyncio.to_thread(run, "canary", "iris", "abort", *flags)
    stored = server.get(SERVICE, "iris")
    assert rollouts.PLAN_ANNOTATION not in stored["metadata"]["annotations"]
    assert rollouts.read_progress(stored).phase == "RolledBack"
    assert "The aborted model then stays at 0%" in result.err
    assert "flux suspend" not in result.err
