"""`canary` on Knative Services."""

import json

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.knative_canary_manifests import service


def revision(number, ready="True"):
    labels = {
        "serving.knative.dev/service": "hello",
        "serving.knative.dev/configurationGeneration": str(number),
    }
    return {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Revision",
        "metadata": {"name": f"hello-0000{number}", "namespace": "demo", "labels": labels},
        "spec": {"containers": [{"image": "hello"}]},
        "status": {"conditions": [{"type": "Ready", "status": ready}]},
    }


@pytest.fixture
def path(tmp_path):
    return tmp_path / "hello.yaml"


@pytest.fixture
def cluster(api, tmp_path):
    """Flags for a cluster in which the second of the three revisions has failed."""
    stored = yaml.safe_load(service("latest=100"))
    stored["metadata"]["uid"] = "1"
    stored["spec"]["template"]["spec"] = {
        "containerConcurrency": 0,
        "timeoutSeconds": 300,
        "containers": [
            {
                "name": "user-container",
                "image": "hello",
                "resources": {},
                "readinessProbe": {"successThreshold": 1, "tcpSocket": {"port": 0}},
            }
        ],
    }
    stored["status"] = dict.fromkeys(
        ("latestCreatedRevisionName", "latestReadyRevisionName"), "hello-00003"
    )
    api.groups = ("serving.knative.dev",)
    api.manifests = [stored, revision(1), revision(2, "False"), revision(3)]
    return (
        "--against",
        "cluster",
        "--kubeconfig",
        api.kubeconfig(tmp_path / "config", namespace="demo"),
    )


def canary(path, words, *flags):
    return run("canary", "hello", *words.split(), "-f", path, *flags)


def assert_split(path, split):
    assert yaml.safe_load(path.read_text()) == yaml.safe_load(service(split))
    assert "# the third version" in path.read_text()


@pytest.mark.parametrize(
    ("before", "words", "after"),
    [
        ("1=80 latest=20", "set 35", "1=65 latest=35"),
        ("1=80 latest=20", "set @latest=5% prev=rest", "1=95 latest=5"),
        ("1=80 latest=20", "set prev=60,latest=rest", "1=60 latest=40"),
        ("1=80 new:latest=20", "set latest=50", "1=50 new:latest=50"),
        ("1=80 new:latest=20", "set tag:new=50", "1=50 new:latest=50"),
        ("old:1=0 2=80 latest=20", "set 30", "old:1=0 2=70 latest=30"),
        ("1=80 latest=20", "set hello-00002=10", "1=70 latest=20 2=10"),
        ("", "set hello-00002=80 latest=20", "latest=20 2=80"),
        ("", "set hello-00002=100", "latest=0 2=100"),
        ("", "set latest=100", ""),
        ("2=100", "set 10", "2=90 latest=10"),
        ("1=80 latest=80", "set 20", "1=80 latest=20"),
        ("1=80 latest=20", "promote", "latest=100"),
        ("blue:1=50 green:2=50", "promote", "blue:1=0 green:2=100"),
        ("1=50 2=30 latest=20", "promote hello-00002", "2=100"),
        ("1=80 latest=20", "abort", "1=100 latest=0"),
        ("1=0 latest=100", "abort", "1=100 latest=0"),
        ("1=100 latest=0", "abort", "1=100 latest=0"),
        ("2=30 1=50 latest=20", "abort", "2=0 1=100 latest=0"),
        ("1=50 a:2=30 latest=20", "abort a", "1=80 a:2=0 latest=20"),
        ("1=50 latest=50 latest:latest=0", "abort", "1=100 latest=0 latest:latest=0"),
    ],
)
def test_edit(path, before, words, after):
    path.write_text(service(before))
    result = canary(path, words)
    assert result.code == 0, result.err
    assert ("(unchanged)" in result.out) == (before == after)
    assert_split(path, after)


OWNER = (
    "ownerReferences: [{apiVersion: serving.kserve.io/v1beta1, kind: InferenceService, "
    "name: iris, controller: true}], name: hello"
)


@pytest.mark.parametrize(
    ("text", "words", "message"),
    [
        (service("1=80 latest=20"), "set latest=10 prev=80", "set latest=10 hello-00001=90"),
        (service("1=80 latest=20"), "set 101", "invalid weight"),
        (service("1=80 latest=20"), "set blue=5", "unknown tag or revision 'blue'"),
        (service("1=80 latest=20"), "set 5 --component predictor", "has no components"),
        (service("1=80 latest=20"), "abort prev", "is the stable target"),
        (service("1=50 2=30 latest=20"), "promote", "several canaries"),
        (service("1=50 2=50").replace("50", "half"), "set 5", "spec.traffic[0].percent"),
        (service("1=80 latest=20").replace("image:", "imag:"), "set 5", "was not changed"),
        (service(""), "set 10", "no previous revision is known"),
        (service(""), "promote", "there is no canary"),
        (service("old:1=0 latest=100"), "abort", "there is no canary"),
        (service("").replace("name: hello", OWNER), "set 5", "canary isvc/iris -n demo"),
    ],
)
def test_refused_edit_changes_nothing(path, text, words, message):
    path.write_text(text)
    result = canary(path, words)
    assert result.code == 2
    assert message in result.err
    assert path.read_text() == text


@pytest.mark.parametrize(("image", "previous"), [("hello", 1), ("hello:4", 3)])
def test_previous_revision_is_the_last_ready_one_before_the_template(
    path, cluster, image, previous
):
    path.write_text(service("").replace("image: hello", f'image: "{image}"'))
    result = canary(path, "set 10", *cluster)
    assert result.out == f"KService demo/hello: latest 10%, hello-0000{previous} 90%\n"


def test_failed_or_missing_revision_gets_no_traffic(path, cluster):
    path.write_text(service(""))
    assert "hello-00002 has failed" in canary(path, "set hello-00002=5", *cluster).err
    assert "unknown tag or revision" in canary(path, "set hello-00009=5", *cluster).err
    assert_split(path, "")


def test_abort_removes_a_failed_target_that_would_block_the_route(path, cluster):
    path.write_text(service("1=80 2=20"))
    assert "removing the target hello-00002" in canary(path, "abort", *cluster).err
    assert_split(path, "1=100")


def test_dry_run_prints_the_difference(path):
    path.write_text(service("1=80 latest=20"))
    result = canary(path, "set 30 --dry-run")
    assert "percent: 30" in result.out
    assert "hello-00001 70%, latest 30% (dry run)" in result.err
    assert_split(path, "1=80 latest=20")


def test_status_and_tags(path):
    path.write_text(service("1=80 new:latest=20"))
    status = json.loads(canary(path, "status -o json").out)
    assert [(item["name"], item["desired"]) for item in status["variants"]] == [
        ("hello-00001", 80),
        ("new", 20),
    ]
    assert "curl -i http://new-hello.demo.example.com/ " in canary(path, "tags").out
