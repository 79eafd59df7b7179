"""The layout of the help, and the advice for a mistaken command line or input."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from ingressctl.api.formats.messages import field_paths, spelling
from ingressctl.cli import main
from tests.cli.cli_runner import run
from tests.cli.repository.files import commit, write
from tests.cli.traffic_reports import service


def list_sections(*command):
    """Return the first word of each entry in the help, by the title of its section."""
    _, *parts = re.split(r"(?m)^(\S.*):$", run(*command, "--help").out)
    bodies = (re.findall(r"(?m)^  (?:-\w, )?([\w-]+)", body) for body in parts[1::2])
    return dict(zip(parts[::2], bodies, strict=True))


def list_flags(*command):
    sections = list_sections(*command)
    return [flag for flags in sections.values() for flag in flags if flag.startswith("--")]


ACTIONS = main.load("canary").actions
PAGES = [(name,) for name in main.COMMANDS if name not in main.SERVER_COMMANDS]
PAGES += [("canary", "iris", action) for action in ACTIONS]


@pytest.mark.parametrize("page", [(), *PAGES], ids=" ".join)
def test_the_help_of_a_client_command_fits_one_screen(page):
    assert len(run(*page, "--help").out.splitlines()) <= 45


def test_previews_help_lists_its_main_inputs_and_its_own_flags():
    inputs = ["--filename", "--against", "--setup", "--provider"]
    assert list_flags("preview") == [
        *inputs,
        "--output",
        "--show-all",
        "--prune",
        "--server-dry-run",
    ]


def test_renders_help_lists_the_inputs_that_its_examples_use():
    assert {"--filename", "--provider"} <= set(list_flags("render"))


@pytest.mark.parametrize("name", main.COMMANDS)
def test_every_flag_is_in_the_help_or_among_the_shared_ones(name):
    command = main.load(name)
    listed = list_flags(name)
    listed += {flag for action in command.actions for flag in list_flags(name, action)}
    if name not in main.SERVER_COMMANDS:
        shared = re.findall(r"(?m)^  (?:-\w, )?(--[\w-]+)", run("options").out)
        shared = set(shared) - set(command.listed_shared_flags)
        listed += shared - ({"--against"} if name == "up" else set())  # up has its own
    for param in command.params:
        if param.param_type_name == "option" and not param.hidden:
            assert sum(flag in param.opts for flag in listed) == 1, param.opts


@pytest.mark.parametrize("words", ["tags", "iris tags", "status tags", "-n set isvc iris tags"])
def test_an_action_shows_only_its_own_flags(words):
    assert list_flags("canary", *words.split()) == ["--output"]


@pytest.mark.parametrize(
    ("words", "name_first"),
    [
        ("status iris", "iris status"),
        ("tags -n demo isvc iris", "iris tags"),
        ("set --dry-run isvc/iris blue=20", "iris set blue=20 --dry-run"),
    ],
)
def test_an_action_may_precede_the_name(words, name_first):
    flags = ("-f", Path(__file__).parents[2] / "examples/iris/canary.yaml", "--provider", "istio")
    done = run("canary", *words.split(), *flags)
    assert "blue" in done.out
    assert done == run("canary", *name_first.split(), *flags)


def test_server_commands_are_listed_apart():
    sections = list_sections()
    assert sections["Server commands (run in a cluster)"] == [
        *("run", "router", "activator", "release-rollouts")
    ]
    assert set(sections["Commands"]) == main.COMMANDS.keys() - {
        "run",
        "router",
        "activator",
        "release-rollouts",
    }


@pytest.mark.parametrize(("word", "meant"), [("diff", "preview"), ("lint", "check")])
def test_another_tools_command_is_translated(word, meant):
    result = run(word, "-f", "model.yaml")
    assert result.code == 2
    assert f"Did you mean {meant}?" in result.err


@pytest.mark.parametrize(
    ("value", "advice"),
    [
        ("HEAD", "write --against git:HEAD"),
        ("origin/main", "write --against git:origin/main"),
        ("trunk", "write --against git:trunk"),
        ("clustr", "did you mean --against cluster?"),
        ("dump/", "set --against to cluster, none, git:REF, a file or a directory"),
    ],
)
def test_a_mistaken_baseline_gets_its_fix(value, advice, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    subprocess.run(["git", "init", "-q", "-b", "trunk"], check=True)
    write({"model.yaml": (service(),)})
    commit()
    result = run("preview", "-f", "model.yaml", "--against", value)
    assert result.code == 2
    assert advice in result.err


@pytest.mark.parametrize(("indent", "separator"), [(None, ""), (None, "\n"), ("\t", "\r\n")])
def test_consecutive_json_objects_are_read(indent, separator):
    objects = [service("a", uri="gs://m/} {\U0001f600"), service("b")]
    text = separator.join(json.dumps(obj, indent=indent) for obj in objects)
    result = run("get", "isvc", "-o", "name", "-f", "-", "--against", "none", stdin=text.encode())
    assert re.findall(r"/(\w)$", result.out, re.MULTILINE) == ["a", "b"]


def test_the_last_object_of_a_json_stream_may_have_a_trailing_comma():
    text = f"{json.dumps(service('a'))}\n{json.dumps(service('b'))[:-1]},}}"
    result = run("get", "isvc", "-o", "name", "-f", "-", "--against", "none", stdin=text.encode())
    assert re.findall(r"/(\w)$", result.out, re.MULTILINE) == ["a", "b"]


@pytest.mark.parametrize("third", [json.dumps(service(labels={"a": 1})), '{"kind": ]}', '{"a": "'])
def test_an_error_in_a_json_stream_has_its_line(third):
    text = "\n".join((json.dumps(service("a")), json.dumps(service("b")), third))
    result = run("check", "-f", "-", "--against", "none", stdin=text.encode())
    assert result.code == 2
    assert "standard input:3: " in result.err


@pytest.mark.parametrize(
    ("path", "message", "expected"),
    [
        ("", "is wrong", "is wrong"),
        ("spec.a", "is wrong", "spec.a: is wrong"),
        ("spec.a", "spec.a is wrong", "spec.a is wrong"),
        ("spec.a[0].b", "spec.a[0]: b is required", "spec.a[0]: b is required"),
        ("spec.a[0].b", "spec.a[0]: is wrong", "spec.a[0].b: is wrong"),
        ("spec.ab", "spec.a: is wrong", "spec.ab: spec.a: is wrong"),
    ],
)
def test_a_message_names_its_field_once(path, message, expected):
    assert field_paths.prefix_message(path, message) == expected


def test_a_kind_gets_the_article_of_its_sound():
    for phrase in ("an InferenceService", "an HTTPRoute", "an LLMInferenceService", "a Service"):
        assert spelling.add_article(phrase.split()[1]) == phrase
