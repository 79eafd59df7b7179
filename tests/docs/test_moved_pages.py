"""Links to removed pages and sections keep working, on the site and in `explain`."""

import pytest

from tests.cli.cli_runner import run
from tests.docs.anchors import list_anchors
from tools.docs import redirects

DOCS = redirects.TABLE.parent


def exists(link):
    path, _, anchor = link.partition("#")
    return (DOCS / path).exists() and anchor in {"", *list_anchors(DOCS / path)}


def test_each_entry_leads_from_a_removed_place_to_an_existing_one():
    assert [old for old, new in redirects.MOVED.items() if exists(old) or not exists(new)] == []


@pytest.mark.parametrize(
    ("old", "title"),
    [
        ("guides/probe.md", "Troubleshooting"),
        ("guides/explain.md#why-404", "Troubleshooting"),
        ("knative/commands.md#on-demand-backends", "Scale to zero"),
    ],
)
def test_explain_prints_the_page_that_has_the_text_now(old, title):
    assert run("explain", f"docs/{old}").out.startswith(f"# {title}\n")


def test_the_site_redirects_a_removed_page_and_its_sections(tmp_path):
    redirects.write_pages(tmp_path)
    assert '{"": "../#contour"}' in (tmp_path / "gateways/contour/index.html").read_text()
    platforms = (tmp_path / "install/platforms/index.html").read_text()
    assert '"#openshift": "../helm/#openshift"' in platforms


def test_a_page_without_moved_sections_gets_no_script():
    assert redirects.build_script("contents.md") == ""
