"""Derive the anchors of a page from its headings and its HTML."""

import re


def list_anchors(page):
    text = page.read_text("utf-8").lower()
    headings = re.findall(r"^#+ (.*)", text, re.MULTILINE)
    derived = {re.sub(r"[^\w -]", "", heading).replace(" ", "-") for heading in headings}
    return derived | set(re.findall(r'<a id="([\w-]+)">', text))
