"""Injected containers and graph routers meet the restricted Pod Security Standard."""

import pytest

from tests.unit.sources.kserve.inferencegraph import builders as graphs
from tests.unit.sources.kserve.pods.builders import (
    config,
    container,
    mutate,
    pod,
    storage_container,
)

RESTRICTED = {
    "runAsNonRoot": True,
    "allowPrivilegeEscalation": False,
    "capabilities": {"drop": ["ALL"]},
    "seccompProfile": {"type": "RuntimeDefault"},
}
SERVER = {"securityContext": RESTRICTED}


def test_the_initializer_gets_the_restrictions_of_the_server_but_not_its_privileges():
    granted = {"runAsUser": 0, "capabilities": {"drop": ["ALL"], "add": ["SYS_ADMIN"]}}
    result = mutate(pod("s3://b/m", server={"securityContext": RESTRICTED | granted}))
    assert container(result)["securityContext"] == RESTRICTED


@pytest.mark.parametrize(("server", "compat"), [({}, "better"), (SERVER, "kserve")])
def test_the_initializer_is_unchanged_without_restrictions_or_the_switch(server, compat):
    result = mutate(pod("s3://b/m", server=server), compat=compat)
    assert "securityContext" not in container(result)


def test_a_custom_initializer_is_restricted_only_if_it_does_not_run_as_root():
    def find_context(**fields):
        custom = storage_container("custom", "x://", {"image": "downloader:1", **fields})
        return container(mutate(pod("x://m", server=SERVER), custom)).get("securityContext")

    assert find_context() is None
    assert find_context(securityContext={"runAsUser": 7}) == RESTRICTED | {"runAsUser": 7}


@pytest.mark.parametrize("name", ["modelcar", "modelcar-init"])
def test_a_modelcar_is_restricted_only_if_it_has_a_user(name):
    def find_context(uid):
        settings = config(storageInitializer={"enableModelcar": True, "uidModelcar": uid})
        result = mutate(pod("oci://r/m:1", server=SERVER), settings)
        return container(result, name).get("securityContext")

    assert find_context(0) == {"runAsUser": 0}
    assert find_context(7) == RESTRICTED | {"runAsUser": 7}


def test_a_pod_without_a_model_container_is_not_refused():
    assert not mutate(pod(server={"name": "transformer", **SERVER})).refusal


def test_an_existing_router_gets_its_seccomp_profile_with_its_next_image():
    def has_profile(cluster):
        cluster.reconcile()
        (router,) = cluster.get(graphs.DEPLOYMENT)["spec"]["template"]["spec"]["containers"]
        return "seccompProfile" in router["securityContext"]

    assert has_profile(graphs.Cluster.of(graphs.config(), graphs.graph()))
    old = graphs.Cluster.of(graphs.config(), graphs.graph(), compat="kserve")
    assert not has_profile(old)
    upgraded = graphs.Cluster.of(*old.snapshot)
    assert not has_profile(upgraded)
    upgraded.put(graphs.config({"image": "router:2"}))
    assert has_profile(upgraded)
    assert has_profile(upgraded)
