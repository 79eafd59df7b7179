"""Derive the anchors of a page from its headings."""

import re


def list_anchors(page):
    headings = re.findall(r"^#+ (.*)", page.read_text("utf-8").lower(), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", text).replace(" ", "-") for text in headings}
