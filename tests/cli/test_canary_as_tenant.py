"""A team that may not read KServe's settings still sees its canary as it is."""

import json
import re

import pytest

from tests.apiserver.statuses import StatusError
from tests.apiserver.threaded import ThreadedApiServer
from tests.cli.standard_cluster import Cluster


class TenantView(ThreadedApiServer):
    denied = ()

    def _authorize(self, info):
        if info.verb != "discover" and (info.namespace != "demo" or info.plural in self.denied):
            raise StatusError(403, f"{info.plural} is forbidden")


@pytest.fixture
def cluster(tmp_path):
    with TenantView() as api:
        api.groups += ("networking.k8s.io",)
        yield Cluster(api, tmp_path)


@pytest.mark.parametrize("denied", [(), ("httproutes",)])
@pytest.mark.parametrize("action", ["status", "tags", "set 40 --dry-run", "promote --dry-run"])
def test_unreadable_settings_select_no_ingress(cluster, denied, action):
    cluster.api.denied = denied
    done = cluster.run("canary", "iris", *action.split(), "--debug")
    assert done.code == 0, done.err
    assert not re.search("IC4001|provider ingress|knative-serving", done.err + done.out)


def test_the_stored_weights_are_reported_and_awaited(cluster):
    status = json.loads(cluster.run("canary", "iris", "status", "-o", "json").out)
    assert [item["configured"] for item in status["variants"]] == [70, 30]
    assert cluster.run("wait", "isvc/iris", "--timeout", "0").code == 0


def test_wait_names_the_permission_that_it_needs_to_see_the_weights(cluster):
    cluster.api.denied = ("httproutes",)
    done = cluster.run("wait", "isvc/iris", "--timeout", "0")
    assert (done.code, "request list permission on httproutes" in done.err) == (2, True), done.err
    assert cluster.run("wait", "isvc/iris", "--for", "condition=Ready", "--timeout", "0").code == 0


def test_a_stored_ingress_still_draws_the_warning(cluster):
    metadata = cluster.find("HTTPRoute", "iris")["metadata"]
    ingress = {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": metadata}
    others = (obj for obj in cluster.api.manifests if obj["kind"] != "HTTPRoute")
    cluster.api.manifests = [*others, {**ingress, "spec": {}}]
    assert "IC4001" in cluster.run("canary", "iris", "status").err
