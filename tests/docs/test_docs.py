"""The documentation matches the program."""

import re

import pytest

from ingressctl.core.compat import differences
from ingressctl.plan import doc_tables
from tests.docs.anchors import list_anchors
from tools.docs import generator

each_page = pytest.mark.parametrize(
    "page", generator.PAGES, ids=lambda page: str(page.relative_to(generator.ROOT))
)


@each_page
def test_generated_blocks_are_current(page):
    text = page.read_text("utf-8")
    blocks = list(generator.BLOCK.finditer(text))
    assert text.count("<!-- generated: ") == text.count("<!-- end -->") == len(blocks)
    for block in blocks:
        assert block["body"] == generator.generate(block["name"]), "run `make docs`"


@each_page
def test_relative_links_resolve(page):
    for path, anchor in re.findall(r"\]\(([\w./-]*)(?:#([\w-]+))?\)", page.read_text("utf-8")):
        target = page.parent / path if path else page
        assert target.exists()
        if anchor:
            assert anchor in list_anchors(target)


def test_every_table_is_published():
    text = "".join(page.read_text("utf-8") for page in generator.PAGES)
    assert set(generator.TABLES) <= {block["name"] for block in generator.BLOCK.finditer(text)}


def test_the_index_of_switches_has_each_switch_once():
    listed = re.findall(r"`([\w-]+)`", doc_tables.format_switches())
    assert sorted(listed) == sorted(row.name for row in differences.TABLE)


def test_every_capability_is_described():
    assert doc_tables.find_undescribed() == frozenset()


def test_an_example_shows_what_a_terminal_prints():
    """In a pipe, `preview` also prints the diff of each object."""
    block = generator.generate("run preview -f examples/model.yaml --against none")
    assert "+ Ingress iris\n" in block
    assert "+apiVersion" not in block
    assert block.endswith("$ echo $?\n1\n```\n")
