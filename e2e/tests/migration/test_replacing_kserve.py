"""Replace KServe's controller and webhooks in a recorded cluster."""

import asyncio
import json

import pytest

from e2e import charts, webhooks
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.kserve_dump import SECONDS, is_idle, restore


@pytest.fixture(scope="module")
def bed(make_bed):
    return make_bed((beds.CRDS,), api=webhooks.API)


def get_templates(bed):
    items = json.loads(bed.kubectl("get", "deployments", "-A", "-o=json"))["items"]
    return {item["metadata"]["uid"]: item["spec"]["template"] for item in items}


def test_no_pod_restarts_and_deletions_finish(bed):
    charts.require_helm()
    charts.make_namespaces(bed)
    asyncio.run(restore(bed))
    templates = get_templates(bed)
    assert len(templates) == 49
    port = webhooks.register(bed, webhooks.VALUES)
    for compat in ("kserve", "better"):
        controller = webhooks.start_controller(bed, port, f"--compat={compat}")
        poll.until("the first pass", lambda: is_idle(controller), seconds=SECONDS)  # noqa: B023
        assert get_templates(bed) == templates
        if compat == "kserve":
            controller.check()
            bed.processes.remove(controller)
            controller.stop()

    service = ("inferenceservice", "rec-canary", "-n", "default")
    assert "inferenceservice.finalizers" in bed.kubectl("get", *service, "-o=json")
    bed.kubectl("annotate", *service, "note=admitted")
    bed.kubectl("delete", *service, f"--timeout={SECONDS}s")
