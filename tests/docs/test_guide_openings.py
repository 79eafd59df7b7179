"""Each guide tells its reader whether it describes their cluster."""

import re

import pytest

from tools.docs import generator

DOCS = generator.ROOT / "docs"
FOLDERS = ("getting-started", "install", "guides", "gateways", "knative", "operations")
GUIDES = [page for page in generator.PAGES if page.parent in [DOCS / name for name in FOLDERS]]
FOR_EVERY_INSTALLATION = {"upgrade.md", "sizing.md"}
FIRST_PAGES = {"tutorial.md", "controller.md", "rollout-plans.md"}
"""They name what the reader needs without the terms that they have yet to introduce."""


def name_page(page):
    return str(page.relative_to(DOCS))


@pytest.mark.parametrize(
    "page",
    [page for page in GUIDES if page.name not in FOR_EVERY_INSTALLATION],
    ids=name_page,
)
def test_a_guide_opens_with_its_set_up_mode_and_release(page):
    opening = page.read_text("utf-8").split("\n\n")[1]
    assert opening.startswith("**Needs:** ")
    assert "\n" not in opening
    if page.name in FIRST_PAGES or opening == "**Needs:** only the CLI.":
        return
    assert "(../concepts.md#set-ups)" in opening
    assert re.search(r"(either|Standard|Knative) mode", opening)
    assert re.search(r"KServe (release|0\.\d+)|no KServe", opening)


@pytest.mark.parametrize("page", GUIDES, ids=name_page)
def test_a_guide_that_writes_a_mode_names_its_older_spelling(page):
    text = page.read_text("utf-8")
    older_names = {"Standard": "RawDeployment", "Knative": "Serverless"}
    for mode in re.findall(r"kserve.io/deploymentMode: (Standard|Knative)", text):
        assert f"`{older_names[mode]}`" in text
