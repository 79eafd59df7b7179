"""A ready Knative-mode service is edited while Knative reports no new status."""

from pathlib import Path

import pytest

from tests import tiers
from tests.apiserver.replica import eventually, running_replica, wait_until_stable
from tests.apiserver.server import ApiServer
from tests.controller.knative_services import HOST, KNATIVE, KSVC, VISIBILITY, hosts, served
from tests.controller.route_retention import HINDRANCES
from tests.controller.steps import PRIVATE, SERVICE

pytestmark = pytest.mark.virtual_clock


@pytest.mark.parametrize("hindrance", tiers.sample(HINDRANCES))
async def test_cluster_local_label_reaches_knative_despite_errors(
    server: ApiServer, kubeconfig: Path, hindrance: str
) -> None:
    annotations, predictor = HINDRANCES[hindrance]
    async with running_replica(kubeconfig, KNATIVE):
        await served(server)
        before = server.get(KSVC, "iris-predictor")["spec"]["template"]["spec"]
        meta = {"annotations": annotations, "labels": {VISIBILITY: "cluster-local"}}
        server.patch(SERVICE, "iris", {"metadata": meta, "spec": {"predictor": predictor}})
        await eventually("hidden", lambda: HOST not in hosts(server))
        await wait_until_stable(lambda: server.work)
    after = server.get(KSVC, "iris-predictor")
    assert after["metadata"]["labels"][VISIBILITY] == "cluster-local"
    assert after["spec"]["template"]["spec"] == before


async def test_a_child_that_is_refused_keeps_no_route_public(
    server: ApiServer, kubeconfig: Path
) -> None:
    async with running_replica(kubeconfig, KNATIVE):
        await served(server)
        server.forbidden.add(("patch", "services"))
        edit = {"metadata": {"labels": PRIVATE}, "spec": {"predictor": {"name": "v2"}}}
        server.patch(SERVICE, "iris", edit)
        await eventually("hidden", lambda: HOST not in hosts(server))


async def test_renamed_predictor_does_not_inherit_readiness(
    server: ApiServer, kubeconfig: Path
) -> None:
    async with running_replica(kubeconfig, KNATIVE):
        await served(server)
        before = server.get("VirtualService", "iris")["spec"]
        server.patch(SERVICE, "iris", {"spec": {"predictor": {"name": "v2"}}})
        await eventually("made", lambda: server.get(KSVC, "iris-v2-predictor"))
        await wait_until_stable(lambda: server.work, for_seconds=1.5)
    assert server.get("VirtualService", "iris")["spec"] == before
    assert server.get(KSVC, "iris-predictor")
