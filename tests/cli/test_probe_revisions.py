"""`probe` checks the split and the tags of Knative mode, as far as the responses show them."""

import json
from functools import cache
from itertools import cycle

import pytest
import yaml

from ingressctl.api.comparison.responses import Response
from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION
from ingressctl.cluster import probing
from ingressctl.cluster.rollouts.comparison.sender import Sender
from tests.cli.cli_runner import run
from tests.simulator.model_series import start

PREV, LATEST = "m-predictor-00001", "m-predictor-00002"
TAGS = {"prev": PREV, "latest": LATEST}
FLAGS = ("--setup=ingressctl", "--provider=istio", "--gateway=127.0.0.1:80", "--rate=1e6")


@cache
def dump_split():
    """Return a cluster whose latest revision has 30%."""
    with start("Knative") as team:
        team.annotations[TAG_ANNOTATION] = "true"
        team.plan, team.fields = {}, {"canaryTrafficPercent": 30}
        team.start_good()
        team.cluster.settle()
        return yaml.safe_dump_all(json.loads(json.dumps(list(team.cluster.api.objects.values()))))


@pytest.fixture
def probe(tmp_path, monkeypatch):
    def call(latest_tenths, *, reads_header=True, is_named=True, header_status=200):
        split = cycle([LATEST] * latest_tenths + [PREV] * (10 - latest_tenths))

        async def fetch(_sender, endpoint, method, path, content=None):
            if "no-such-host" in endpoint.host or not endpoint.host.endswith(".example.com"):
                return Response(404)
            header = endpoint.headers.get("knative-serving-tag") if reads_header else None
            revision = TAGS.get(header or endpoint.host.partition("-")[0]) or next(split)
            headers = {"x-ingressctl-variant": revision} if is_named else {}
            return Response(header_status if header else 200, b"{}", headers=headers)

        monkeypatch.setattr(Sender, "fetch", fetch)
        monkeypatch.setattr(probing, "RETRY_SECONDS", 0)
        (path := tmp_path / "cluster.yaml").write_text(dump_split())
        return run("probe", "--against", path, "-n", "team-a", "--wake", *FLAGS).out

    return call


def test_a_right_split_and_its_tags_pass(probe):
    output = probe(3)
    assert "(Knative-Serving-Tag: prev)" in output
    assert "[IC9" not in output
    assert "not checked" not in output


def test_a_wrong_split_is_reported(probe):
    assert f"70% {PREV}" in probe(9)


def test_a_tag_header_that_is_ignored_is_reported(probe):
    assert "from the variant m-predictor-0000" in probe(3, reads_header=False)


def test_without_names_a_tag_must_answer_and_the_split_is_not_checked(probe):
    output = probe(9, is_named=False)
    assert "[IC9" not in output
    assert "was not checked, because the responses name no variant" in output
    assert "[IC9001]" in probe(3, is_named=False, header_status=503)
