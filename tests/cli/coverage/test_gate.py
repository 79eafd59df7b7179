"""The project file, the token that accepts one change, and what the author reads."""

import json
import re
from pathlib import Path

import pytest

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.coverage.gate_repository import PROJECT, git, start
from tests.cli.coverage.repository import GATE
from tests.cli.repository.files import commit, domain, ksvc, obj, write

MODELS = {"oak.yaml": ksvc(namespace="lab"), "elm.yaml": ksvc("elm", "lab")}


def policy(*paths):
    spec = {"rules": [{"to": [{"operation": {"paths": ["/*", *paths]}}]}]}
    return obj("security.istio.io/v1", "AuthorizationPolicy", "login", "lab", spec=spec)


def read_token(done):
    return re.search(r"Ingressctl-Accept: (\w+)", done.out)[1]


def test_a_trailer_accepts_one_change_and_survives_a_rebase():
    start(MODELS | {PROJECT: "", "policy.yaml": policy()})
    write({"policy.yaml": policy("/a")})
    token = read_token(run("check"))
    git("commit", "-qam", f"Open a path\n\nIngressctl-Accept: {token}")
    git("checkout", "-q", "main")
    write({"ash.yaml": ksvc("ash", "lab")})
    commit()
    git("checkout", "-q", "change")
    assert run("check").code == 0
    git("rebase", "-q", "main")
    done = run("check")
    assert "accepted for this change:\n  warning [IC1701]" in done.out
    assert done.out.endswith("Passed: no new errors or harm, apart from 1 accepted finding\n")
    write({"policy.yaml": policy("/a", "/b")})
    done = run("check")
    assert (done.code, f"{token} accepted another version" in done.err) == (1, True)


def test_the_flag_accepts_a_change_in_json_too():
    start(MODELS)
    Path("elm.yaml").unlink()
    token = json.loads(run("check", *GATE, "-o", "json").out)["token"]
    done = run("check", *GATE, "-o", "json", "--accept", token)
    assert (done.code, [item["code"] for item in json.loads(done.out)["accepted"]]) == (
        0,
        ["IC3501"],
    )
    Path("oak.yaml").unlink()
    assert run("check", *GATE, "--accept", token).code == 1
    assert "is not a token" in run("check", *GATE, "--accept", "all").err


def test_the_project_file_supplies_the_flags(monkeypatch):
    settings = {"controller": {"provider": "contour"}, "roots": ["live"], "ignore": ["IC1701"]}
    start(
        {PROJECT: settings, "live/oak.yaml": ksvc(namespace="lab"), "elm.yaml": ksvc("elm", "lab")}
    )
    Path("elm.yaml").unlink()
    write({"live/ash.yaml": ksvc("ash", "lab")})
    monkeypatch.chdir("live")
    done = run("check")
    assert (done.code, "IC1501" in done.out) == (0, False), done.out
    assert "HTTPProxy" in run("preview").out
    assert "HTTPProxy" not in run("preview", "--provider", "istio").out
    write({"policy.yaml": policy()})
    assert run("check").code == 0
    Path("oak.yaml").unlink()
    assert (run("check").code, run("check", "--fail-on", "error").code) == (1, 0)


@pytest.mark.parametrize("before", tiers.sample([{PROJECT: ""}, {}]))
@pytest.mark.parametrize("flags", [(), GATE])
def test_a_change_cannot_loosen_its_own_check(before, flags):
    start(MODELS | before)
    write({PROJECT: {"ignore": ["IC3501"], "roots": ["oak.yaml"]}})
    Path("elm.yaml").unlink()
    done = run("check", *flags)
    assert (done.code, "applies once merged" in done.err) == (1, True)


def test_a_misspelled_root_is_refused_before_it_is_merged():
    start(MODELS | {PROJECT: ""})
    write({PROJECT: {"roots": ["modles"]}})
    assert "roots: 'modles' does not exist" in run("check").err
    commit()
    assert "the root modles does not exist" in run("check", "--against", "git:HEAD").err


def test_deleting_the_project_file_does_not_disable_the_check():
    start(MODELS | {PROJECT: ""})
    git("rm", "-q", PROJECT, "elm.yaml")
    assert run("check").code == 1


@pytest.mark.parametrize(
    ("text", "message"),
    tiers.sample(
        [
            ("controller:\n  provder: istio", ":2: controller.provder: unknown setting"),
            ("roots: apps", ":1: roots: must be a list"),
            ("roots:\n- a\n- ../b", ":3: roots: '../b' is outside"),
            ("ignore: [IC0]", ":1: ignore: 'IC0' is not a known"),
            ("controller: {provider: isito}", "controller: unknown provider 'isito'"),
            ("controller: {write: rotes}", "controller: invalid --write value 'rotes'"),
            ("- a", ":1: must be a mapping"),
            ("a: [", "is not valid YAML"),
        ],
        3,
    ),
)
def test_a_broken_project_file_is_refused_but_can_be_repaired(text, message):
    start(MODELS | {PROJECT: text})
    done = run("check")
    assert (done.code, message in done.err) == (2, True), done.err
    write({PROJECT: ""})
    assert run("check").code == 0


def test_a_model_that_is_gone_but_still_listed_breaks_the_build_and_cannot_be_accepted():
    listed = {"resources": ["namespace.yaml", "oak.yaml"]}
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "lab"}}
    files = {"kustomization.yaml": listed, "namespace.yaml": namespace, "oak.yaml": ksvc()}
    start({f"models/{name}": content for name, content in files.items()})
    Path("models/oak.yaml").unlink()
    done = run("check", *GATE)
    assert (done.code, "oak.yaml, listed in models, is not in" in done.err) == (2, True), done.err


def test_the_last_line_covers_all_environments_and_old_findings_are_counted():
    def environment(name, host):
        return {f"{name}/all.yaml": (ksvc(namespace="lab"), ksvc(namespace="lab"), domain(host))}

    start(environment("prod", "a.test") | environment("staging", "b.test"))
    write(environment("prod", "c.test"))
    done = run("check", *GATE)
    assert done.out.endswith(" in prod (1 of 2 environments)\n")
    assert "IC1502" not in done.out
    assert "IC1502" in run("check", *GATE, "--show-all").out


def test_annotations_point_at_the_files_of_the_change():
    start(MODELS | {"domain.yaml": domain("a.test"), "a,b.yaml": policy()})
    write({"domain.yaml": domain("b.test"), "a,b.yaml": policy("/a")})
    done = run("check", *GATE, "-o", "github")
    lines = done.out.splitlines()
    assert done.code == 1, done.out + done.err
    annotations = {line.split("::")[1] for line in lines if line.startswith("::")}
    assert annotations == {
        "warning title=IC1701 AuthorizationPolicy lab/login,file=a%2Cb.yaml,line=1",
        "warning title=IC3501 KService lab/elm,file=domain.yaml,line=1",
        "warning title=IC3501 KService lab/oak,file=domain.yaml,line=1",
    }
    assert lines[-1].startswith("Failed: ")


def nest(files):
    return {f"team/{name}": content for name, content in files.items()}


LENIENT = "ignore: [IC3501]\n"
TEAM_GATE = ("check", "-f", "team", "--against", "git:main", "--prune", "--fail-on", "warning")


@pytest.mark.parametrize(
    ("merged", "added", "code"),
    [
        ({f"team/{PROJECT}": LENIENT, PROJECT: ""}, {}, 0),
        ({PROJECT: LENIENT}, {}, 0),
        ({PROJECT: ""}, {f"team/{PROJECT}": LENIENT}, 1),
        ({}, {f"team/{PROJECT}": LENIENT}, 1),
        ({f"team/{PROJECT}": ""}, {f"team/{PROJECT}": LENIENT}, 1),
    ],
)
def test_the_nearest_project_file_of_the_baseline_applies(merged, added, code):
    start(nest(MODELS) | merged)
    write(added)
    Path("team/elm.yaml").unlink()
    assert run(*TEAM_GATE).code == code


def test_deleting_the_nearest_project_file_selects_no_other(monkeypatch):
    start(nest(MODELS | {PROJECT: ""}) | {PROJECT: LENIENT})
    Path("team/elm.yaml").unlink()
    Path("team", PROJECT).unlink()
    assert run(*TEAM_GATE).code == 1
    monkeypatch.chdir("team")
    assert "IC3501" in run("check").out


def test_a_project_file_that_is_not_used_is_named():
    start(nest(MODELS | {PROJECT: LENIENT}) | {PROJECT: ""})
    assert f"team/{PROJECT} is not used" in run("check").err
