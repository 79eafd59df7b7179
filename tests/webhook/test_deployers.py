"""The webhook admits a deployer's risky edit, and records that where the team can see it."""

import json

import pytest

from ingressctl.api import deployers
from ingressctl.cluster.webhook import messages
from ingressctl.core.settings import Settings
from tests.apiserver import builders, replica
from tests.webhook.harness import build_review, running_webhooks

MODE = {"serving.kserve.io/deploymentMode": "Standard"}


@pytest.mark.parametrize(
    ("manager", "user", "is_deployer"),
    [
        ("kustomize-controller", "system:serviceaccount:team-a:tenant", True),
        ("helm-controller", "", True),
        ("helm", "ada", True),
        ("argocd-controller", "", True),
        ("", "system:serviceaccount:argocd:argocd-application-controller", True),
        ("", "system:serviceaccount:gitops:openshift-gitops-argocd-application-controller", True),
        ("", "system:serviceaccount:kube-system:argocd-manager", True),
        ("", "system:serviceaccount:argocd:argocd-server", False),
        ("kubectl-client-side-apply", "ada", False),
        ("", "", False),
    ],
)
def test_a_deployer_is_known_by_its_field_manager_or_its_account(manager, user, is_deployer):
    assert deployers.is_deployer(manager, user) == is_deployer


@pytest.mark.parametrize(
    ("writer", "is_deployer"),
    [("argocd-application-controller", True), ("OpenAPI-Generator", False)],
)
def test_a_replacement_under_any_account_is_known_by_the_entry_that_it_stamps(writer, is_deployer):
    stored = {"argocd-application-controller": "2027-01-01T10:00:00Z"}
    old, obj = build_named("first"), build_named("blue")
    for version, times in ((old, stored), (obj, stored | {writer: "2027-01-02T10:00:00Z"})):
        entries = [{"manager": name, "time": time} for name, time in times.items()]
        version["metadata"]["managedFields"] = entries
    review = build_review(obj, old, userInfo={"username": "system:serviceaccount:team-a:tenant"})
    _, request = messages.decode_request(json.dumps(review).encode())
    assert request.is_deployer == is_deployer


def build_named(name):
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": f"s3://models/{name}"}
    spec = {"predictor": {"name": name, "model": model}}
    return {**builders.service("iris", annotations=MODE), "spec": spec}


@pytest.mark.asyncio
async def test_only_a_stored_edit_gets_an_event(server, kubeconfig):
    old, obj, tried = map(build_named, ("first", "blue", "green"))
    config = replica.build_config(settings=Settings().with_setup("beside"))
    async with running_webhooks(kubeconfig, config) as webhooks:
        refused = await webhooks.review("/validate", obj, old, options={"fieldManager": "kubectl"})
        assert "IC7401" in refused["status"]["message"]
        flux = {"fieldManager": "kustomize-controller"}
        for edit, is_dry_run in ((tried, True), (obj, False)):
            response = await webhooks.review(
                "/validate", edit, old, options=flux, dryRun=is_dry_run
            )
            assert (response["allowed"], "IC7401" in str(response["warnings"])) == (True, True)
        await replica.eventually("an Event", server.list_events)
    (event,) = server.list_events()
    assert (event["reason"], "iris-blue-predictor" in event["note"]) == ("RiskyEditAdmitted", True)
