"""Commands read a kind in the version that serves it, which may not be its group's newest."""

import pytest

from ingressctl.cluster.client import lister, watcher
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.core.kinds import REFERENCE_GRANT
from ingressctl.reconcile.resources.kinds import BY_IDENTITY
from tests.apiserver.threaded import ThreadedApiServer

GRANTS = BY_IDENTITY[REFERENCE_GRANT]
REQUESTS = [lister.ListRequest(GRANTS)]
GRANT = {
    "apiVersion": GRANTS.api_version("v1beta1"),
    "kind": GRANTS.kind,
    "metadata": {"name": "all", "namespace": "team"},
}


@pytest.fixture
def options(tmp_path):
    with ThreadedApiServer([GRANT]) as server:
        server.versions[GRANTS.group, GRANTS.plural] = ("v1beta1",)
        yield KubeOptions(kubeconfig=str(server.kubeconfig(tmp_path / "config")))


def test_a_list_finds_the_objects(options):
    result = lister.list_objects(REQUESTS, options, seconds=60)
    assert (result.objects, result.absent) == ((GRANT,), frozenset())


def test_a_watch_finds_the_objects(options):
    def has_grant(snapshot):
        return snapshot.objects == (GRANT,)

    assert watcher.watch_until(REQUESTS, options, has_grant, seconds=20, default_namespace="team")
