"""The isvc-validation cases through the API server and the webhooks, across a CA rotation.

The replica is a standby, so it serves the webhooks without reconciling the cases' objects.
"""

import asyncio
import json
import ssl
import time
from collections import defaultdict

import pytest
import yaml

from e2e import charts, webhooks
from e2e.bed import bed as beds
from e2e.scale import cluster
from ingressctl.api.refs import ref_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import MERGE_PATCH
from ingressctl.reconcile.resources import rbac
from tests.apiserver import builders
from tests.cases import case_loader

SECONDS = 120
DRY_RUN = {"dryRun": "All"}
SCHEMA_VIOLATION = 422
LEASE = {
    "apiVersion": "coordination.k8s.io/v1",
    "kind": "Lease",
    "metadata": {"name": rbac.LEASE, "namespace": charts.NAMESPACE},
    "spec": {"holderIdentity": "another-replica", "leaseDurationSeconds": 86400},
}


@pytest.fixture(scope="module")
def bed(make_bed):
    return make_bed((beds.CRDS,), api=webhooks.API)


class Case:
    """One run of a case, in a namespace of its own."""

    def __init__(self, run, namespace):
        self.run, self.namespace = run, namespace
        documents = list(yaml.safe_load_all(run.case["input"]))
        self.config = next(obj["data"] for obj in documents if obj["kind"] == "ConfigMap")
        self.services = [obj for obj in documents if obj["kind"] == "InferenceService"]
        for obj in self.services:
            obj["metadata"]["namespace"] = namespace
        self.path = cluster.get_object_path(ref_of(self.services[0]))

    async def store(self, client):
        """Create what the case finds in the cluster, which may be invalid."""
        await cluster.create(client, builders.namespace(self.namespace))
        if self.run.case["operation"] == "create":
            return
        old, new = self.services[0], self.services[-1]
        is_terminating = new["metadata"].pop("deletionTimestamp", None)
        old["metadata"]["finalizers"] = new["metadata"]["finalizers"] = ["example.com/hold"]
        await cluster.create(client, old)
        if "status" in old:
            status = {"status": old["status"]}
            await client.send("PATCH", f"{self.path}/status", None, status, MERGE_PATCH)
        if is_terminating:
            await client.send("DELETE", self.path)
        stored = (await client.get(self.path))["metadata"]
        new["metadata"]["resourceVersion"] = stored["resourceVersion"]

    async def find_mismatch(self, client):
        method, path, body = {
            "create": ("POST", self.path.rpartition("/")[0], self.services[-1]),
            "update": ("PUT", self.path, self.services[-1]),
            "delete": ("DELETE", self.path, None),
        }[self.run.case["operation"]]
        expected = (self.run.expect.get("error") or {}).get("match")
        try:
            await client.send(method, path, DRY_RUN, body)
        except ApiStatusError as error:
            # The CRD's schema is checked before validating webhooks, and has its own wording.
            is_match = expected and (expected in error.message or error.status == SCHEMA_VIOLATION)
            return None if is_match else f"{self.run.id}: {error}"
        return expected and f"{self.run.id}: admitted, but expected {expected!r}"


async def check_all(client, cases):
    mismatches = [text for case in cases if (text := await case.find_mismatch(client))]
    assert not mismatches, "\n".join(mismatches)


async def check_during_rotation(bed, client, cases, port):
    """Delete the Secret, which replaces the CA too, and check until a new certificate is served."""
    before, deadline = ssl.get_server_certificate(("127.0.0.1", port)), time.monotonic() + SECONDS
    bed.kubectl("delete", "secret", rbac.WEBHOOK_CERTIFICATES, "-n", charts.NAMESPACE)
    while ssl.get_server_certificate(("127.0.0.1", port)) == before:
        assert time.monotonic() < deadline, "the certificate was not rotated"
        await check_all(client, cases)
        await asyncio.sleep(0.2)


async def test_the_cases_pass_before_during_and_after_a_rotation(bed):
    runs = [run for run in case_loader.load_runs() if run.case.get("stage") == "validate"]
    groups = defaultdict(list)
    charts.make_namespaces(bed)
    bed.apply(json.dumps(LEASE))
    async with cluster.connect(bed.kubeconfig) as client:
        for number, run in enumerate(runs):
            case = Case(run, f"case-{number}")
            await case.store(client)
            groups[run.compat, json.dumps(case.config, sort_keys=True)].append(case)
        port = webhooks.register(bed, webhooks.VALUES)
        largest = max(groups, key=lambda key: len(groups[key]))
        # A restart makes the API server connect again, and so verify the new certificate.
        for number, key in enumerate((largest, *groups)):
            bed.apply(json.dumps({**builders.config(), "data": groups[key][0].config}))
            replica = webhooks.start_controller(bed, port, f"--compat={key[0]}")
            await check_all(client, groups[key])
            if number == 0:
                await check_during_rotation(bed, client, groups[key], port)
            assert replica.value("leader_election_master_status") == 0
            assert replica.value("controller_runtime_webhook_requests_total")
            replica.check()
            replica.stop()
            bed.processes.remove(replica)
