"""Each finding code in the manual links to its entry in the reference."""

import pytest

from tools.docs import code_links, generator

GUIDE = generator.ROOT / "docs" / "guides" / "example.md"
LINK = "[`IC3501`](../reference/findings.md#ic3501)"


def test_every_page_links_its_codes():
    texts = {page: page.read_text("utf-8") for page in generator.PAGES}
    unlinked = [
        str(page) for page, text in texts.items() if code_links.add_links(text, page) != text
    ]
    assert not unlinked, "run `make docs`"


@pytest.mark.parametrize("code", ["IC3501", "`IC3501`"])
@pytest.mark.parametrize("context", ["A lost URL ({}).", "| {} | `a` |", "`-f` gives {} or `-k`"])
def test_a_code_in_prose_or_a_table_gets_a_link(code, context):
    assert code_links.add_links(context.format(code), GUIDE) == context.format(LINK)


@pytest.mark.parametrize(
    "text",
    [
        LINK,
        "## IC3501",
        "Pass `--ignore IC3501` or `IC3501=Service/a/b`.",
        "```text\nwarning [IC3501]\n```",
        "<!-- generated: cli -->\nIC3501\n<!-- end -->",
    ],
)
def test_other_mentions_stay(text):
    assert code_links.add_links(text, GUIDE) == text
