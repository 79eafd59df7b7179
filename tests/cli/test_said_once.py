"""Output says each thing once, and its hints run as they are printed."""

import re
import shlex

import pytest

from ingressctl.cli.output.hints import HintFlags
from tests.cli.cli_runner import run
from tests.cli.manifests import service, write

OFFLINE = ("-f", "a.yaml", "--against", "none")
CANARY = [{"trafficPercent": 10, "predictor": {"name": "b", **service()["spec"]["predictor"]}}]


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def lossy(tmp_path):
    """Write a canary with tags, for each of which an Ingress draws the same help."""
    obj = service(mode="Standard")
    obj["spec"]["canary"] = CANARY
    obj["metadata"]["annotations"]["serving.kserve.io/enable-tag-routing"] = "true"
    write(tmp_path / "a.yaml", obj)
    write(tmp_path / "old.yaml", service("other", mode="Standard"))


@pytest.mark.parametrize("baseline", ["none", "old.yaml"])
def test_check_has_one_tally_and_repeats_no_help(lossy, baseline):
    out = run("check", "-f", "a.yaml", "--against", baseline).out
    assert out.count("[IC4001]") == 3
    assert len(re.findall(r"\d+ warnings?", out)) == 1
    helps = re.findall(r"help: .*", out)
    assert len(helps) == len(set(helps)) > 0
    assert out.splitlines()[-1].startswith("Failed: ")


@pytest.mark.parametrize(("baseline", "is_offered"), [("none", False), ("old.yaml", True)])
def test_only_a_change_gets_a_token(tmp_path, lossy, baseline, is_offered):
    words = ("check", "-f", "a.yaml", "--against", baseline, "--setup=routes", "--provider=ingress")
    (tmp_path / "a.yaml").write_text(
        (tmp_path / "a.yaml").read_text().replace("trafficPercent: 10", "trafficPercent: 0")
    )
    done = run(*words)
    assert (done.code, "--accept" in done.out) == (1, is_offered)
    assert ('"token"' in run(*words, "-o", "json").out) == is_offered


@pytest.mark.parametrize("flags", [(), ("--setup", "routes"), ("--provider", "istio")])
def test_a_stated_or_irrelevant_set_up_is_not_printed(tmp_path, flags):
    write(tmp_path / "a.yaml", service())
    assert run("check", *OFFLINE, *flags).err == "notice: assuming KServe's defaults\n"
    assert "set-up: " in run("check", *OFFLINE, *flags, "--show-all").err


@pytest.mark.parametrize(
    ("command", "is_stated"),
    [("describe iris", True), ("get isvc", True), ("wait iris", True), ("render", False)],
)
def test_ready_pods_are_an_assumption_where_readiness_is_the_answer(tmp_path, command, is_stated):
    write(tmp_path / "a.yaml", service())
    assert ("ready workloads" in run(*command.split(), *OFFLINE).err) == is_stated


def test_a_hint_reads_the_same_input(tmp_path):
    write(tmp_path / "my model.yaml", service())
    done = run("explain", "http://x.example.com/", "-f", "my model.yaml", "--setup", "kserve")
    hint = re.search(r"run ingressctl (.*) to list them", done.out)[1]
    assert "iris-lab.example.com" in run(*shlex.split(hint)).out


FLAGS = HintFlags(("-f", "a b.yaml"), ("--context", "prod"), "ml")


@pytest.mark.parametrize(
    ("line", "completed"),
    [
        ("see ingressctl check.", "see ingressctl check -f 'a b.yaml' -n ml --context prod."),
        (
            "see ingressctl describe isvc/a.b -n c, then retry",
            "see ingressctl describe isvc/a.b -n c -f 'a b.yaml' --context prod, then retry",
        ),
        (
            "run ingressctl canary a abort -n c",
            "run ingressctl canary a abort -n c --context prod",
        ),
        ("see `ingressctl explain docs/a.md`", "see `ingressctl explain docs/a.md`"),
        ("ingressctl checks it", "ingressctl checks it"),
        ("see kubectl -n ingressctl get pods",) * 2,
        ("see kubectl -n ml-ingressctl describe pod a",) * 2,
    ],
)
def test_only_a_query_gets_the_files_and_every_command_the_cluster(line, completed):
    assert FLAGS.complete(f"  help: {line}") == f"  help: {completed}"
    assert FLAGS.complete(f"header {line}") == f"header {line}"


def test_a_hint_has_no_credential():
    flags = HintFlags(("-f", "https://me:hunter2@example.com/a.yaml?token=hunter2"))
    assert "hunter2" not in flags.complete("help: run ingressctl check")


@pytest.mark.parametrize("field", ["name", "namespace"])
@pytest.mark.parametrize(("word", "spellings"), [("n", "n, no or off"), ("y", "y, yes or on")])
def test_a_name_that_yaml_reads_as_a_boolean(field, word, spellings):
    metadata = {"name": "a", field: word}
    lines = "".join(f"\n  {key}: {value}" for key, value in metadata.items())
    text = f"apiVersion: v1\nkind: Service\nmetadata:{lines}\n"
    done = run("check", "-f", "-", "--against", "none", stdin=text.encode())
    assert done.code == 2
    assert f"metadata.{field}: must be a string, not the boolean" in done.err
    assert "in quotes" in done.err
    assert spellings in done.err


def test_two_spellings_of_a_host_rewrite_are_no_difference(tmp_path):
    write(tmp_path / "a.yaml", service(mode="Knative"))
    out = run("render", *OFFLINE, "--compare", "istio,gateway_api").out
    assert "iris.lab.svc\n" in out
    assert "iris.lab.example.com\n" not in out


def test_ups_help_lists_its_input():
    assert "-f, --filename" in run("up", "--help").out


def test_the_default_set_up_is_named_where_it_decides_a_revert(tmp_path):
    canary = service(uri="s3://m/2", mode="Knative")
    canary["spec"]["predictor"]["canaryTrafficPercent"] = 10
    write(tmp_path / "old.yaml", canary)
    write(tmp_path / "a.yaml", service(mode="Knative"))
    err = run("preview", "-f", "a.yaml", "--against", "old.yaml").err
    assert "the end of a canary works differently on KServe alone" in err


def test_set_warns_of_a_provider_only_if_it_is_known(lossy):
    words = ("canary", "iris", "set", "20", "-f", "a.yaml")
    assert "warning" not in run(*words).err
    assert "cannot express this split" in run(*words, "--provider", "ingress").err


@pytest.mark.parametrize(("deployed", "is_warned"), [("", False), ("1", False), ("2", True)])
def test_set_warns_of_one_revision_only_if_a_baseline_shows_it(tmp_path, deployed, is_warned):
    write(tmp_path / "a.yaml", service(uri="s3://m/2", mode="Knative"))
    write(tmp_path / "old.yaml", service(uri=f"s3://m/{deployed}", mode="Knative"))
    baseline = ("--against", "old.yaml") if deployed else ()
    done = run("canary", "iris", "set", "10", "-f", "a.yaml", *baseline)
    assert (done.code, "warning" in done.err) == (0, is_warned), done.err
