"""The route map in headless Chromium, and markup in the formats that a browser renders."""

import html
import json
import os
import re
import shutil
import subprocess

import pytest
from markdown_it import MarkdownIt

from ingressctl.cli.output.diagrams import svg
from tests import builders
from tests.chromium import FLAGS
from tests.cli.cli_runner import run
from tests.cli.traffic_reports import PRIVATE, preview, service, virtual_service
from tests.unit.cli.output import diagrams

MARKUP = "</script></text>```<mark>**bold**</mark>"


@pytest.fixture
def browse(tmp_path):
    """Return a function that loads a page and returns its DOM without the scripts."""
    binary = shutil.which("chromium") or shutil.which("chromium-browser")
    if not binary:
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)("chromium is not on PATH")

    def load(text, fragment=""):
        path = tmp_path / "page.html"
        path.write_text(text)
        flags = [
            *FLAGS,
            f"--user-data-dir={tmp_path}/profile",
            *(["--no-sandbox"] if os.geteuid() == 0 else []),
        ]
        output = subprocess.check_output(
            [binary, *flags, path.as_uri() + fragment], text=True, timeout=120
        )
        return re.sub(r"(?s)<script.*?</script>", "", output)

    return load


@pytest.mark.slow
def test_changes_are_highlighted_and_markup_stays_text(tmp_path, browse):
    tagged = service(canary=30)
    tagged["metadata"]["annotations"] = {"serving.kserve.io/enable-tag-routing": "true"}
    route = virtual_service("a", "x.org", prefix=f"/{MARKUP}", gateway="mesh")
    before, after = (
        [service(canary=10), service("b")],
        [tagged, service("b", labels=PRIVATE), route],
    )
    dom = browse(preview(tmp_path, before, after, "-o", "html").out)
    for text in (
        "30% iris-blue",
        "10% \N{RIGHTWARDS ARROW} 30%",
        "tag blue",
        "note weight",
        "note lost",
        "IC3501: ",
        ">cluster-local<",
    ):
        assert text in dom
    assert f"<code>/{html.escape(MARKUP)}" in dom
    assert "<mark" not in dom


@pytest.mark.slow
def test_a_thousand_services_are_paged_and_searchable(browse):
    services = [builders.config("Standard"), *(service(f"m{index:03}") for index in range(1000))]
    manifest = json.dumps({"apiVersion": "v1", "kind": "List", "items": services}).encode()
    page = run("get", "routes", "-f", "-", "--against", "none", "-o", "html", stdin=manifest).out
    dom = browse(page)
    assert dom.count("<article") == 200
    assert '<button id="more">' in dom
    dom = browse(page, "#q=M999+public")
    assert "2 of 2000 routes" in dom
    assert "<strong>m999-ns.example.com" in dom


def test_markup_stays_text_in_github_and_svg(tmp_path, browse):
    before, after = (
        virtual_service("a", "x.org", prefix=f"/{MARKUP}"),
        virtual_service("a", "y.org"),
    )
    comment = preview(tmp_path, [before], [after], "-o", "github").out
    assert comment.index("Stops answering") < comment.index("IC3501") < comment.index("<details>")
    step = {"condition": "<mark>", "serviceName": "x"}
    diagram = diagrams.build_diagram(root=diagrams.node("Switch", step))
    dom = browse(MarkdownIt().render(comment) + "\n".join(svg.render(diagram)))
    assert dom.count(html.escape(MARKUP)) == 3
    assert "if &lt;mark&gt;" in dom
    assert not re.search("<mark>|<strong>", dom)


def test_html_is_only_for_routes():
    result = run("get", "isvc", "-o", "html")
    assert result.code == 2
    assert "get routes -o html" in result.err


def test_local_hosts_are_not_listed_at_public_gateways(tmp_path):
    page = preview(tmp_path, [], [service()], "-o", "html", mode="Knative").out
    rows = json.loads(re.search('application/json">(.*)</script>', page)[1])["rows"]
    public = {row["host"] for row in rows if row["visibility"] == "public"}
    assert public == {"iris.ns.example.com", "iris-predictor.ns.example.com"}


def read_data(tmp_path, before, after, mode):
    page = preview(tmp_path, [before], [after], "-o", "html", mode=mode).out
    return json.loads(re.search('application/json">(.*)</script>', page)[1])


def list_shares(data):
    (row,) = data["services"]
    return [(line["model"], line["before"], line["after"]) for line in row["backends"]]


def test_the_summary_and_the_main_host_show_a_knative_split(tmp_path):
    data = read_data(
        tmp_path, service(), service(uri="gs://m/2", canaryTrafficPercent=15), "Knative"
    )
    assert list_shares(data) == [("gs://m/1", 100, 85), ("gs://m/2", 0, 15)]
    (main,) = (row for row in data["rows"] if row["host"] == "iris.ns.example.com")
    splits = {tuple(percent for _, percent, _ in rule["backends"]) for rule in main["rules"]}
    assert splits == {(85, 15)}


@pytest.mark.parametrize(("labels", "share"), [({}, 100), (PRIVATE, None)])
def test_the_summary_names_a_model_that_is_replaced_in_place(tmp_path, labels, share):
    data = read_data(
        tmp_path, service(labels=labels), service(labels=labels, uri="gs://m/2"), "Standard"
    )
    assert list_shares(data) == [("gs://m/1 -> gs://m/2", share, share)]
