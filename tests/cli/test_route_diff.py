"""The diff of routes that `preview` starts with."""

import io
import json
import re
from pathlib import Path

import pytest
import yaml

from ingressctl.cli import plugins
from ingressctl.cli.output import route_diff_format
from tests import builders, tiers
from tests.cli.cli_runner import run
from tests.cli.traffic_reports import DOMAIN, GRANT, PRIVATE, service, virtual_service

MODES = ("Standard", "Knative")


def tagged(obj):
    obj["metadata"]["annotations"] = {"serving.kserve.io/enable-tag-routing": "true"}
    return obj


def build_change(name, mode):
    """Return the service before one of the everyday changes, and the manifest that makes it."""
    stable, promoted = tagged(service()), tagged(service(uri="gs://m/2"))
    if mode == "Standard":
        canary, domain = service(canary=10), builders.config(mode, ingressDomain="example.org")
    else:
        canary = service(uri="gs://m/2", canaryTrafficPercent=10)
        domain = DOMAIN | {"data": {"example.org": ""}}
    return {
        "canary": (stable, tagged(canary)),
        "promotion": (tagged(canary), promoted),
        "domain": (stable, domain),
        "private": (stable, tagged(service(labels=PRIVATE))),
    }[name]


@pytest.fixture
def preview(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("base").mkdir()

    def compare(before, after, *flags, mode="Standard"):
        base = [builders.config(mode), builders.runtime(), builders.autoscaler(), DOMAIN, *before]
        for name, objects in (("base/all.yaml", base), ("iris.yaml", after)):
            Path(name).write_text(yaml.dump_all(objects, Dumper=yaml.CSafeDumper))
        return run("preview", "-f", "iris.yaml", "--against", "base", *flags)

    return compare


def list_route_lines(text):
    """Return the lines between the title and the first object."""
    return re.split(r"(?m)^  ~ InferenceService", text)[0].splitlines()[1:]


@pytest.mark.parametrize("provider", tiers.sample(plugins.load_providers()))
@pytest.mark.parametrize("mode", MODES)
def test_everyday_changes_fit_on_a_screen(preview, mode, provider):
    for name in ("canary", "promotion", "domain", "private"):
        before, after = build_change(name, mode)
        result = preview([before], [after], "-o", "human", "--provider", provider, mode=mode)
        text = result.out + result.err
        if (name, mode, provider) == ("canary", "Standard", "ingress"):
            assert (result.code, "never reach a canary (IC3230)" in text) == (2, True), text
        else:
            assert (result.code, text.startswith("InferenceService ns/iris")) == (1, True), text
        assert len(text.splitlines()) <= 24, text
        assert max(map(len, text.splitlines())) <= 100, text
        assert text.count("notice:") <= 1, text
        assert "KServe:" not in text
        assert ("stops answering" in text) == (name != "canary"), text


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "contour", "envoy"])
def test_a_standard_canary_reads_alike_on_every_provider(preview, provider):
    before, after = build_change("canary", "Standard")
    # The default local gateway is Istio's, so only that provider adds the alias.
    alias = [
        "  + iris-incluster.ns.svc.cluster.local",
        "    + /*                            iris-predictor       90%",
        "                                    iris-blue-predictor  10%",
        "    + Knative-Serving-Tag: blue     iris-blue-predictor",
        "    + Knative-Serving-Tag: stable   iris-predictor",
    ]
    pad = "  " if provider == "istio" else ""
    assert list_route_lines(preview([before], [after], "--provider", provider).out) == [
        "  iris-ns.example.com, and 1 more host",
        f"    ~ /*                          {pad}iris-predictor       100% -> 90%  gs://m/1",
        f"                                  {pad}iris-blue-predictor    0% -> 10%  gs://m/1",
        f"    + Knative-Serving-Tag: blue   {pad}iris-blue-predictor",
        *(alias if provider == "istio" else []),
        "  + blue-iris-predictor-ns.example.com   iris-blue-predictor",
    ]


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "contour", "envoy"])
def test_a_knative_canary_reads_alike_on_every_provider(preview, provider):
    before, after = build_change("canary", "Knative")
    out = preview([before, GRANT], [after], "--provider", provider, mode="Knative").out
    # Providers differ in the number of in-cluster hosts that they serve.
    assert [re.sub(r", and \d more.*|  \(\d of.*", "", line) for line in out.splitlines()[1:6]] == [
        "  iris.ns.example.com",
        "    ~ /*                            iris-predictor-00001  100% -> 90%  gs://m/1",
        "                                    iris-predictor-00002    0% -> 10%  gs://m/2",
        "    ~ Knative-Serving-Tag: latest   iris-predictor-00001 -> iris-predictor-00002",
        "    + Knative-Serving-Tag: prev     iris-predictor-00001",
    ]


def test_a_loss_of_authentication_is_shown_as_a_harm(preview):
    protected = builders.annotate(service(), {"ingressctl.dev/api-keys": "keys"})
    out = preview([protected], [service()], "--provider", "envoy").out
    assert re.search(r"(?m)^  ! iris-ns\.example\.com +loses authentication", out), out


def test_a_promoted_tag_stops_answering_by_header_and_by_host(preview):
    before, after = build_change("promotion", "Standard")
    lines = list_route_lines(preview([before], [after]).out)
    assert lines[0] == "  - iris-ns.example.com Knative-Serving-Tag: blue   stops answering"
    assert "  - blue-iris-predictor-ns.example.com   stops answering" in lines


def test_a_removed_rule_names_the_backend_that_takes_over(preview):
    lines = list_route_lines(preview([tagged(service(canary=10))], [service(canary=0)]).out)
    assert any(
        re.match(r" +- Knative-Serving-Tag: blue +now goes to iris-pre", line) for line in lines
    )


def test_harm_comes_first_even_if_the_list_is_cut(preview, monkeypatch):
    monkeypatch.setattr(route_diff_format, "MAX_OWNERS", 1)
    before = [service("a"), service("x"), service("z", labels=PRIVATE)]
    after = [service("a", canary=10), service("x", labels=PRIVATE), service("z")]
    out = preview(before, after, "-o", "human").out
    assert out.startswith("InferenceService ns/x (iris.yaml:")
    assert "and 2 more (--show-all lists them); becomes public: 1; weights shift: 1" in out
    out = preview(before, after, "-o", "human", "--show-all").out
    assert re.findall(r"(?m)^InferenceService ns/(.)", out) == ["x", "z", "a"]
    assert re.search(r"(?m)^  ! z-ns.example.com +becomes public$", out)


def test_a_diff_starts_with_the_same_summary(preview):
    before, after = build_change("canary", "Standard")
    *summary, totals = preview([before], [after], "-o", "human").out.splitlines()
    lines = preview([before], [after]).out.splitlines()
    assert (lines[: len(summary)], lines[-1]) == (summary, totals)
    assert any("@@" in line for line in lines)


def test_a_terminal_gets_no_object_diffs_by_default(preview, monkeypatch):
    class Terminal(io.StringIO):
        def isatty(self):
            return True

    monkeypatch.setattr(io, "StringIO", Terminal)
    before, after = build_change("canary", "Standard")
    out = preview([before], [after], "--color", "never", "-q").out
    assert "100% -> 90%" in out
    assert "@@" not in out


def test_a_change_without_effect_on_traffic_names_its_fields(preview):
    out = preview([service(minReplicas=1)], [service(minReplicas=2)], "-o", "human").out
    assert out.splitlines()[:2] == [
        "No traffic changes.",
        "~ InferenceService ns/iris (iris.yaml:1): spec.predictor.minReplicas 1 -> 2",
    ]


def test_an_invalid_service_is_not_called_unchanged(preview):
    for output in ("human", "diff", "traffic"):
        result = preview([service()], [service(canary=140)], "-o", output)
        assert result.code == 2
        assert "No traffic changes" not in result.out


def test_grpc_twins_are_shown_only_if_they_change_alone(preview):
    def route(http, grpc):
        obj = virtual_service("shop", "x.org", backend=http)
        match = {
            "uri": {"prefix": "/"},
            "headers": {"content-type": {"prefix": "application/grpc"}},
        }
        destination = {"host": grpc, "port": {"number": 81}}
        obj["spec"]["http"].insert(0, {"match": [match], "route": [{"destination": destination}]})
        return obj

    for output in ("human", "traffic", "html"):
        out = preview([route("a", "a")], [route("b", "b")], "-o", output).out
        assert re.search(r"a(\.ns:80)? -(>|\\u003e) b", out)
        assert not re.search(r"81 -(>|\\u003e)", out)
    out = preview([route("a", "a")], [route("a", "b")], "-o", "human").out
    assert "    ~ gRPC   a:81 -> b:81\n" in out


def test_the_route_map_marks_only_the_hosts_of_a_finding(preview):
    before, after = tagged(service(canary=10)), service(canary=10)
    page = preview([before], [after], "-o", "html").out
    rows = json.loads(re.search(r'id="data"[^>]*>(.*?)</script>', page, re.DOTALL)[1])["rows"]
    marked = {row["host"] for row in rows if any("IC3501" in note for note in row["notes"])}
    assert marked == {f"{tag}-iris-predictor-ns.example.com" for tag in ("blue", "stable")}
    assert len(rows) > 2


@pytest.mark.parametrize(
    ("mode", "edited", "alternative"),
    tiers.sample(
        [
            ("Knative", builders.config("Knative", ingressDomain="x.org"), "config-domain"),
            (
                "Knative",
                builders.config("Knative", domainTemplate="{{ .Name }}.x"),
                "config-network",
            ),
            ("Standard", DOMAIN | {"data": {"x.org": ""}}, "ingressDomain"),
            ("Standard", builders.config("Standard", ingressDomain="x.org"), ""),
            ("Knative", DOMAIN | {"data": {"x.org": ""}}, ""),
        ],
        2,
    ),
)
def test_a_setting_of_the_other_mode_names_the_right_one(preview, mode, edited, alternative):
    err = preview([service()], [edited], mode=mode).err
    assert ("warning [IC1310]" in err) == bool(alternative)
    assert alternative in err


def test_similar_findings_are_printed_once(preview):
    names = ("a", "b")
    after = [tagged(service(name, canary=10)) for name in names]
    err = preview([], after, "-o", "human", "--provider", "ingress").err
    assert 1 <= err.count("IC4001") <= len(names)
    assert err.count("help:") == 1
