"""A preview says that no traffic changes only about what it has compared."""

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.traffic_reports import service, virtual_service

START = {"serviceName": "a"}
FIRST, SECOND = {"serviceName": "a", "condition": "x"}, {"serviceName": "b", "condition": "w"}


def graph(router_type, *steps):
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": "flow", "namespace": "ns"},
        "spec": {"nodes": {"root": {"routerType": router_type, "steps": list(steps)}}},
    }


def route(**fields):
    obj = virtual_service("api", "api.org")
    obj["spec"]["http"][0] |= fields
    return obj


@pytest.mark.parametrize("output", ["human", "traffic"])
@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (graph("Switch", FIRST), graph("Switch", FIRST | {"serviceName": "b"}), "gs://m/b"),
        (graph("Switch", FIRST), graph("Switch", FIRST | {"condition": "z"}), "if z"),
        (graph("Switch", FIRST, SECOND), graph("Switch", SECOND, FIRST), "other order of steps"),
        (
            graph("Sequence", START, SECOND),
            graph("Sequence", START, SECOND | {"data": "$response"}),
            "other data",
        ),
        (route(), route(retries={"attempts": 5}), "Not compared: spec.http.retries"),
        (route(), route(corsPolicy={"maxAge": "1h"}), "Not compared: spec.http.corsPolicy"),
    ],
)
def test_an_edit_is_shown_or_named(tmp_path, before, after, expected, output):
    models = [service(name, uri=f"gs://m/{name}") for name in "ab"]
    for name, obj in (("before", before), ("after", after)):
        (tmp_path / name).mkdir()
        (tmp_path / name / "all.yaml").write_text(yaml.safe_dump_all([*models, obj]))
    out = run(
        "preview", "-f", tmp_path / "after", "--against", tmp_path / "before", "-o", output
    ).out
    assert expected in out
    assert "No traffic changes" not in out
