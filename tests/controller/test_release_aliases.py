"""`release-rollouts --only-aliases` waits until each alias has left its gateway."""

import json
import shlex

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import annotations_of, owner_of
from ingressctl.cluster.rollouts import release_aliases
from ingressctl.core.routing.alias_service import MOVED_AT, RELEASED
from tests.apiserver import backups, builders
from tests.controller.pinned_objects import Cluster

pytestmark = pytest.mark.asyncio

GATEWAY, PREDICTOR = "local.gateways.svc.cluster.local", "iris-predictor.team-a.svc.cluster.local"


@pytest.fixture
def cluster(server, kubeconfig, monkeypatch):
    monkeypatch.setattr(release_aliases, "TIMEOUT_SECONDS", 0)
    server.put(builders.service("iris"))
    return Cluster(server, kubeconfig)


def put_alias(server, target, annotations=(), *, is_owned=True, labels=(), manager="kubectl"):
    owners = [owner_of(server.get("InferenceService", "iris")).reference()] if is_owned else []
    metadata = {"name": "iris-incluster", "namespace": "team-a", "ownerReferences": owners}
    metadata["annotations"] = dict(annotations)
    metadata["labels"] = dict(labels)
    spec = {"type": "ExternalName", "externalName": target}
    alias = {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}
    server.put(alias, manager=manager)


def is_marked(server):
    return RELEASED in annotations_of(server.get("Service", "iris-incluster"))


@pytest.mark.parametrize(
    ("target", "annotations", "code"),
    [(GATEWAY, {}, 2), (PREDICTOR, {MOVED_AT: "2026-01-01T00:00:00Z"}, 2), (PREDICTOR, {}, 0)],
)
async def test_it_fails_until_the_callers_have_left(cluster, target, annotations, code):
    put_alias(cluster.server, target, annotations)
    assert (await cluster.run("release-rollouts", "--only-aliases")).code == code
    assert is_marked(cluster.server)


async def test_an_alias_that_leads_to_a_canary_has_not_moved(cluster):
    put_alias(cluster.server, PREDICTOR.replace("iris-", "iris-blue-"))
    assert (await cluster.run("release-rollouts", "--only-aliases")).code == 2


async def test_another_owners_service_is_left_alone(cluster):
    put_alias(cluster.server, GATEWAY, is_owned=False)
    assert (await cluster.run("release-rollouts", "--only-aliases")).code == 0
    assert not is_marked(cluster.server)


async def test_the_hook_after_the_uninstall_removes_the_mark(cluster):
    put_alias(cluster.server, PREDICTOR, {RELEASED: "true"})
    assert (await cluster.run("release-rollouts")).code == 0
    assert not is_marked(cluster.server)


async def test_a_restored_alias_is_moved_before_it_has_an_owner_again(cluster):
    restored = {"labels": backups.LABELS, "manager": "ingressctl-inferenceservice"}
    put_alias(cluster.server, GATEWAY, is_owned=False, **restored)
    assert (await cluster.run("release-rollouts", "--only-aliases")).code == 2
    assert is_marked(cluster.server)


@pytest.mark.parametrize(("target", "code"), [(GATEWAY, 2), (PREDICTOR, 0)])
async def test_an_alias_that_the_controller_no_longer_knows_keeps_the_gateway(
    cluster, target, code
):
    put_alias(cluster.server, target, is_owned=False, labels=backups.LABELS)
    done = await cluster.run("release-rollouts", "--only-aliases")
    assert (done.code, "kubectl patch" in done.err) == (code, bool(code))
    assert not is_marked(cluster.server)


async def test_the_printed_patch_gives_a_restored_alias_back_to_the_controller(cluster):
    put_alias(cluster.server, GATEWAY, is_owned=False, labels=backups.LABELS)
    done = await cluster.run("release-rollouts", "--only-aliases")
    command = next(line for line in done.err.splitlines() if "kubectl" in line)
    *words, patch = shlex.split(command[command.index("kubectl") :])
    assert words == ["kubectl", "patch", "service", "iris-incluster", "-n", "team-a", "-p"]
    alias = cluster.server.get("Service", "iris-incluster")
    cluster.server.put(apply_merge_patch(alias, json.loads(patch)), manager="kubectl-patch")
    await cluster.run("release-rollouts", "--only-aliases")
    assert is_marked(cluster.server)


@pytest.mark.parametrize("plural", ["services", "inferenceservices"])
async def test_a_denied_list_stops_the_uninstall_and_moves_nothing(cluster, plural):
    put_alias(cluster.server, GATEWAY)
    cluster.server.forbidden.add(("list", plural))
    done = await cluster.run("release-rollouts", "--only-aliases")
    assert (done.code, f"{plural} is forbidden" in done.err) == (2, True)
    assert not is_marked(cluster.server)


async def test_a_mark_that_cannot_be_removed_is_reported(cluster):
    put_alias(cluster.server, PREDICTOR, {RELEASED: "true"})
    cluster.server.forbidden.add(("patch", "services"))
    done = await cluster.run("release-rollouts")
    assert (done.code, RELEASED in done.err) == (2, True)
