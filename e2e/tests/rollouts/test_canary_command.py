"""`canary` edits an InferenceService on a real API server, with access to one namespace."""

import json

import yaml

from e2e.bed import bed as beds
from e2e.user_roles import TEAM, role
from tests.cli.canary_manifests import PLAN, STANDARD, annotate
from tests.cli.cli_runner import run

PARTS = (beds.CRDS,)


def test_abort_set_and_promote(bed):
    viewer, editor = (bed.account(TEAM, name) for name in ("viewer", "editor"))
    roles = [*role("viewer", "get", "list"), *role("editor", "get", "list", "patch")]
    bed.apply(yaml.safe_dump_all(roles))
    bed.apply(annotate(STANDARD, PLAN).replace("demo", TEAM))

    def change(*words):
        done = run("canary", "iris", *words, "-n", TEAM, "--kubeconfig", editor)
        assert done.code == 0, done.err
        stored = bed.kubectl("get", "inferenceservice", "iris", "-n", TEAM, "-o", "json")
        spec = json.loads(stored)["spec"]
        weights = [item["trafficPercent"] for item in spec["canary"]]
        return spec["predictor"]["model"]["storageUri"], weights

    denied = run("canary", "iris", "abort", "-n", TEAM, "--kubeconfig", viewer)
    assert denied.code == 2
    assert "get and patch inferenceservices" in denied.err
    assert change("abort", "blue") == ("gs://iris/1", [0, 10])
    assert change("set", "blue=40") == ("gs://iris/1", [40, 10])
    assert change("promote", "blue", "--setup=beside") == ("gs://iris/2", [10])
