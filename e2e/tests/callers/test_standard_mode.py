"""The page for Standard mode works as typed, on the real KServe with Envoy Gateway and Flux.

These tests need those programs and their manifests; see `e2e.addons.kserve`.
"""

import contextlib
import http.client
import json
import re
import threading
from collections import Counter

import pytest
import yaml

from e2e import terminal, tutorial
from e2e.addons import flux, kserve, manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history import kserve_cluster
from ingressctl.api.formats.merge_patch import apply_merge_patch

PARTS = (beds.CONTROLLERS,)
PAGE = terminal.ROOT / "docs" / "getting-started" / "standard-mode.md"
COMPARE, INSTALL = "1. Compare a canary", "2. Split the calls inside the cluster"
MOVE, TAKE_OVER = "Point the transformer at the alias", "3. Take over the routes"
HOST = "iris-tutorial.example.com"
VERSIONS = {2: "v1", 1: "v2"}
"""The model behind each prediction for the tutorial's `input.json`."""
SAMPLE, TOLERANCE = 200, 16
"""The tolerance is in percentage points: five standard deviations."""
IN_STANDARD_MODE = {
    "tutorial --tutorial": "tutorial --tutorial --standard",
    ' \\\n    --gateway "http://$address"': "",
    '$ curl -sS --connect-to "::$address:" "$url/v1/models/iris:predict" -d @input.json\n'
    '{"predictions": [2]}\n': "",
    ", and 3 more hosts": "",
    "  docker.io/library/python:3.14-slim\n": "\n",
    "latest    iris-predictor-00002   100%": "stable iris-predictor 100%",
    "latest    iris-predictor-00002": "blue iris-blue-predictor",
    "prev      iris-predictor-00001": "stable iris-predictor",
    "iris-predictor-00001": "iris-predictor",
    "iris-predictor-00002": "iris-blue-predictor",
    "PREV   LATEST": "STABLE BLUE",
    "STATE   MODEL": "STATE",
}
OTHER_PLATFORMS = re.compile(r"(?i).*(?:knative|istio).*")


class Client:
    """Sends requests to the service's public host, and records the version or the failure."""

    def __init__(self, body):
        self.answers = []
        self._body, self._is_done = body, threading.Event()

    @contextlib.contextmanager
    def run(self):
        poll.until("the service answers", lambda: self._send() in VERSIONS.values(), seconds=60)
        thread = threading.Thread(target=self._repeat)
        thread.start()
        try:
            yield self
        finally:
            self._is_done.set()
            thread.join()
            print("answers:", Counter(self.answers))
        assert set(self.answers) <= set(VERSIONS.values())

    def measure_new_model(self):
        start = len(self.answers)
        poll.until("enough answers", lambda: len(self.answers) >= start + SAMPLE, seconds=300)
        share = 100 * self.answers[start : start + SAMPLE].count("v2") / SAMPLE
        print(f"v2 answers {share}% of {SAMPLE} requests")
        return share

    def _repeat(self):
        while not self._is_done.wait(0.1):
            self.answers.append(self._send())

    def _send(self):
        headers = {"Host": HOST, "Content-Type": "application/json"}
        connection = http.client.HTTPConnection(manifests.LOAD_BALANCER, timeout=30)
        with contextlib.closing(connection):
            try:
                connection.request("POST", "/v1/models/iris:predict", self._body, headers)
                response = connection.getresponse()
                body = response.read()
            except (OSError, http.client.HTTPException) as error:
                return repr(error)
        if response.status != 200:
            return f"{response.status} {body[:200]!r}"
        return VERSIONS[json.loads(body)["predictions"][0]]


class Team:
    """Types the page's commands in the tutorial's folder. `deploy` is a commit that Flux syncs."""

    def __init__(self, reader, folder, repository):
        self._reader, self._file, self._repository = reader, folder / "iris.yaml", repository

    def follow(self, heading):
        for command in re.split(r"(?m)^(?=\$ )", terminal.read_block(heading, page=PAGE))[1:]:
            if command == "$ deploy\n":
                self.deploy()
            else:
                self._reader.type_block(command)

    def edit(self, patch):
        manifest = apply_merge_patch(yaml.safe_load(self._file.read_text()), patch)
        self._file.write_text(yaml.safe_dump(manifest))

    def deploy(self):
        self._repository.push(yaml.safe_load(self._file.read_text()))
        verdict = poll.until("Flux has synced", self._repository.read_verdict, seconds=120)
        assert verdict == "ReconciliationSucceeded"


def read_edit(heading):
    return yaml.safe_load(terminal.read_block(heading, "yaml", PAGE))


@pytest.fixture(scope="module")
def images():
    return kserve.list_images() | kserve_cluster.list_standard_images()


@pytest.fixture(scope="module")
def shell(bed, pods):
    kserve_cluster.install_standard(bed)
    return terminal.Terminal(bed)


@pytest.fixture(scope="module")
def reader(shell):
    return tutorial.Reader(shell)


def test_the_tutorial_works_with_the_changes_at_its_top(bed, reader):
    reader.follow(tutorial.CANARY, skipped=("address=",), replacements=IN_STANDARD_MODE)
    assert_names_no_other_platform(reader.outputs)
    bed.kubectl("delete", "namespace", "tutorial")


def test_a_canary_behind_a_transformer_gets_its_share_and_no_request_is_lost(bed, shell, reader):
    reader.type_block("$ cd ~\n$ ingressctl example team --tutorial --standard\n$ cd team\n")
    reader.type_block("$ kubectl apply -f setup.yaml\n")
    folder, without_alias = shell.folder / "team", read_edit(MOVE)
    del without_alias["spec"]["transformer"]["containers"][0]["args"]
    with flux.run(bed) as repository:
        repository.deploy("tutorial", {"interval": "1h"})
        team = Team(reader, folder, repository)
        team.edit(without_alias)
        team.deploy()
        reader.type_block("$ ingressctl wait isvc/iris -n tutorial --timeout 5m\n")

        with Client((folder / "input.json").read_bytes()).run() as client:
            team.edit(read_edit(COMPARE))
            team.follow(COMPARE)
            team.follow(INSTALL)
            assert "incluster" not in bed.kubectl("get", "services,httproutes", "-A")

            team.edit(read_edit(MOVE))
            team.follow(MOVE)
            assert abs(client.measure_new_model() - 30) <= TOLERANCE
            reader.type_block("$ ingressctl check --against cluster\n0 errors, 0 warnings ...\n")
            assert_alias_is_private(bed)

            for _ in range(3):
                team.follow("Promote the canary")
            assert client.measure_new_model() == 100
            assert_names_no_other_platform(list_output(bed, reader))

            team.follow("Uninstall")
            assert "ingressctl" not in bed.kubectl("get", "gateways", "-A")
            assert client.measure_new_model() == 100

            team.follow(INSTALL)
            team.follow(TAKE_OVER)
            assert client.measure_new_model() == 100
            assert_names_no_other_platform(list_output(bed, reader))


def assert_alias_is_private(bed):
    route = json.loads(bed.kubectl("get", "httproute/iris-incluster", "-n=tutorial", "-o=json"))
    assert [parent["name"] for parent in route["spec"]["parentRefs"]] == ["ingressctl-local"]
    for host in route["spec"]["hostnames"]:
        connection = http.client.HTTPConnection(manifests.LOAD_BALANCER, timeout=30)
        with contextlib.closing(connection):
            connection.request("GET", "/v1/models/iris", headers={"Host": host})
            assert connection.getresponse().status == 404


def list_output(bed, reader):
    logs = [path.read_text() for path in (bed.logs / "pods").glob("ingressctl-*.log")]
    assert logs
    events = json.loads(bed.kubectl("get", "events", "-A", "-o=json"))["items"]
    own = [item["message"] for item in events if "ingressctl" in item["reportingComponent"]]
    return (*reader.outputs, *logs, *own)


def assert_names_no_other_platform(texts):
    assert [line for text in texts for line in OTHER_PLATFORMS.findall(text)] == []
