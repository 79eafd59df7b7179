"""Warnings and remedies for the common mistakes in Knative manifests."""

import pytest
import yaml

from ingressctl.core import findings
from ingressctl.sources.knative.checks import config_maps
from tests.cli.cli_runner import run
from tests.cli.knative_manifests import build, config, review, service

PREFIX = "autoscaling.knative.dev/"


def scaled(annotations):
    return service(template={"annotations": {PREFIX + k: v for k, v in annotations.items()}})


def run_on(*objects, command=("check",)):
    return run(*command, "-f", "-", "--against", "none", stdin=yaml.safe_dump_all(objects).encode())


@pytest.mark.parametrize(
    ("obj", "remedy"),
    [
        (scaled({"min-scal": "1"}), f"did you mean {PREFIX}min-scale?"),
        (scaled({"minscale": "1"}), f"did you mean {PREFIX}min-scale?"),
        (service(template={"annotations": {"autoscaling.knative.io/target": "1"}}), "dev/target?"),
        (scaled({"metric": "cpu"}), "class: hpa.autoscaling.knative.dev"),
        (scaled({"initial-scale": "0"}), "allow-zero-initial-scale"),
        (scaled({"class": "hpa"}), "did you mean hpa.autoscaling.knative.dev?"),
        (scaled({"class": "example.com"}), "unless another controller"),
        (service({"env": [{"name": "A", "value": 1}]}), 'write "1" in quotes'),
        (service({"args": ["--port", 80]}), 'write "80" in quotes'),
        (service(nodeSelector={"gpu": True}), 'write "true" in quotes'),
    ],
)
def test_an_accepted_mistake_is_a_warning(obj, remedy):
    result = review(obj)
    (warning,) = result.warnings
    assert not result.rejections
    assert remedy in findings.format_help(warning)


def test_correct_annotations_have_no_warning():
    hpa = "hpa.autoscaling.knative.dev"
    assert not review(scaled({"minScale": "1", "class": hpa, "metric": "cpu"})).warnings
    cluster_default = config("config-autoscaler", {"pod-autoscaler-class": hpa})
    assert not review(scaled({"metric": "cpu"}), cluster_default).warnings


@pytest.mark.parametrize(
    ("name", "key", "value", "advice"),
    [
        ("config-autoscaler", "stable-windw", "60s", "did you mean stable-window?"),
        ("config-autoscaler", "pod-autoscaler-class", "hpa", "did you mean hpa.autoscaling"),
        ("config-gc", "max-nonactive-revisions", "5", "did you mean max-non-active-revisions?"),
        ("config-features", "kubernetes.podspec-affinity", "true", "use enabled or allowed"),
    ],
)
def test_an_ineffective_config_entry_is_a_warning(name, key, value, advice):
    result = run_on(config(name, {key: value}))
    assert result.code == 0
    assert advice in result.out


def test_valid_config_entries_have_no_finding():
    features = {
        "_example": "",
        "secure-pod-defaults": "AllowRootBounded",
        "autodetect-http2": "Enabled",
    }
    assert not list(config_maps.check(config("config-features", features)))
    assert not list(config_maps.check(config("config-deployment", {"queueSidecarImage": "a"})))


@pytest.mark.parametrize(
    ("obj", "advice"),
    [
        (scaled({"window": "60"}), "such as 60s, from 6s to 1h"),
        (scaled({"minScale": "two"}), 'a whole number such as "1"'),
        (scaled({"initial-scale": "-1"}), 'a whole number such as "1"'),
        (service(containerConcurrency="4"), "without quotes"),
        (build("Service", spec={"traffic": [{"weight": 100}]}), "did you mean percent?"),
        (config("config-autoscaler", {"enable-scale-to-zero": "yes"}), 'use "true" or "false"'),
        (config("config-autoscaler", {"stable-window": "60"}), "use a duration with a unit"),
        (
            build("Service", annotations={"networking.knative.dev/visibility": "cluster-local"}),
            "must be a label",
        ),
    ],
)
def test_error_suggests_a_valid_value(obj, advice):
    result = run_on(obj)
    assert result.code == 1
    assert advice in result.out


def test_each_unquoted_annotation_is_named():
    result = run_on(scaled({"min-scale": 1, "max-scale": 5}))
    assert result.code == 2
    for name, number in (("min-scale", 1), ("max-scale", 5)):
        assert f"{PREFIX}{name}" in result.err
        assert f'write "{number}" in quotes' in result.err


def test_a_quoted_percentage_has_a_remedy():
    result = run_on(build("Service", spec={"traffic": [{"percent": "100"}]}))
    assert "write a whole number without quotes" in result.err


def test_preview_shows_the_warnings_too():
    result = run_on(scaled({"min-scal": "1"}), command=("preview",))
    assert f"did you mean {PREFIX}min-scale?" in result.out + result.err


def test_an_object_is_not_listed_again_under_its_own_finding():
    output = run_on(scaled({"min-scale": "5", "max-scale": "2"})).out
    assert "max-scale=2 is less than min-scale=5" in output
    assert "also:" not in output


@pytest.mark.parametrize("weight", ["latest=10", "10", "prev=90"])
def test_the_canary_example_has_the_requested_split(tmp_path, weight):
    path = tmp_path / "web.yaml"
    path.write_text(yaml.safe_dump(service()))
    assert "web-00001=90 latest=10" in run("canary", "web", "set", weight, "-f", path).err


def test_many_ignored_kinds_share_one_notice():
    names = ("Alpha", "Bravo", "Charlie", "Delta")
    objects = [{**build(kind), "apiVersion": "example.com/v1"} for kind in names]
    notices = run_on(*objects, command=("preview",)).err
    assert notices.count("not evaluated") == 1
    assert ", ".join(names) in notices
