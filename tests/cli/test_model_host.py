"""`explain`, `get routes`, `preview` and the route map on the model host."""

import json

import pytest

from tests.access.builders import secret
from tests.cli.cli_runner import run
from tests.cli.manifests import write
from tests.model_manifests import HOST, config, domain, knative_service, service

CHAT = f"http://{HOST}/v1/chat/completions"
OBJECTS = (
    config(),
    domain(),
    service("a", "llm,old", canary=20, model_path_prefix="/openai"),
    service("b", "big", mode="Knative"),
    knative_service("c", "plain"),
)


@pytest.fixture
def base(tmp_path):
    write(tmp_path / "base" / "all.yaml", *OBJECTS)
    return tmp_path / "base"


@pytest.fixture
def files(base):
    return ("-f", base, "--against", "none", "--provider", "envoy")


@pytest.mark.parametrize(
    ("model", "expected"),
    [
        ("llm", ("-> /openai/v1/chat/completions", "20 %  a-next-predictor.ns")),
        ("big", ("100 %  b-predictor-00001.ns",)),
        ("plain", ("100 %  c-00001.ns",)),
        ("other", ("404", "The model 'other' does not exist", "serves: big, llm, old, plain")),
        (None, ("400", "needs a string in its field model")),
    ],
)
def test_explain_follows_the_model_in_the_body(files, model, expected):
    done = run("explain", CHAT, "-d", json.dumps({"model": model}), *files)
    assert [text for text in expected if text not in done.out] == [], done.out
    assert (done.code, "-d is ignored" in done.err) == (0, False)


def test_explain_shows_the_list_and_refuses_other_paths(files):
    assert "returns  200" in run("explain", f"http://{HOST}/v1/models", *files).out
    assert "404" in run("explain", f"http://{HOST}/metrics", "-d", '{"model": "llm"}', *files).out


def test_explain_checks_the_key_against_the_service_of_the_model(base, files):
    write(base / "d.yaml", service("d", "closed", api_keys="keys"), secret(namespace="ns"))
    request = ("explain", CHAT, "-d", '{"model": "closed"}', *files)
    assert "401" in run(*request).out
    accepted = run(*request, "-H", "Authorization: Bearer key-of-bob").out
    assert ("401" in accepted, "bob" in accepted, "key-of-bob" in accepted) == (False, True, False)


def test_routes_and_the_route_map_have_a_rule_for_each_model(files):
    rows = [line.split()[:4] for line in run("get", "routes", *files).out.splitlines()]
    assert [HOST, "model=llm", "a-next-predictor:80", "20"] in rows
    assert [HOST, "model=plain", "c-00001:80", "100"] in rows
    assert "model: big" in run("preview", *files, "-o", "html").out


def test_preview_reports_the_models_that_are_gained_lost_and_shifted(base, tmp_path):
    changed = service("a", "llm,new", canary=50, model_path_prefix="/openai")
    edit = write(tmp_path / "edit.yaml", changed, knative_service("c", None))
    flags = ("--against", base, "--provider", "envoy", "--assume", "ready", "-o", "traffic")
    sections, title = {}, ""
    for line in run("preview", "-f", edit, *flags).out.splitlines():
        title = title if line.startswith(" ") else line
        if HOST in line:
            sections.setdefault(title, []).append(line.split()[-1])
    assert sections == {
        "Stops answering:": ["old", "plain"],
        "Weights shift:": ["llm"],
        "New:": ["new"],
    }


def test_explain_shows_ten_minutes_for_the_start_of_a_response(files):
    assert "600s without a response" in run("explain", CHAT, "-d", '{"model": "llm"}', *files).out


def test_check_reports_short_revision_timeouts_and_unknown_backends(base, files):
    rewrite = "new=a on d-next-predictor, new=b on next"
    write(base / "d.yaml", service("d", "new", canary=10, model_rewrite=rewrite))
    done = run("check", *files)
    text = " ".join((done.out + done.err).split())
    assert (text.count("ends every response"), text.count("a model rewrite names")) == (1, 1), text
    assert "Knative Service c ends every response after 300 seconds" in text
    assert "a model rewrite names next," in text
