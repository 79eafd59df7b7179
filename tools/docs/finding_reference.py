"""Format the reference of finding codes: the text of ``ingressctl explain CODE`` for each."""

from __future__ import annotations

import itertools
import re

from ingressctl.cli import finding_help
from ingressctl.core import findings
from ingressctl.finding_codes.harm import HARMLESS_WARNINGS
from tools.docs import code_links

SECTIONS = {
    "IC1": "Manifests and configuration",
    "IC2": "Names, hosts and visibility",
    "IC3": "Traffic and requests",
    "IC4": "Limits of providers and gateways",
    "IC5": "Cluster resources and the installation",
    "IC59": "Istio meshes",
    "IC6": "InferenceGraphs",
    "IC7": "Rollouts and writes to the cluster",
    "IC74": "Clusters that run KServe",
    "IC8": "Authentication and rate limits",
    "IC81": "The model host",
    "IC82": "LLMInferenceServices and InferencePools",
    "IC9": "Responses of the gateways",
}
"""Headings by prefix. A code belongs to the longest prefix that it has."""


_PAGE = re.compile(r"\bdocs/([\w/-]+\.md)")
"""A page of the manual, as the terminal names it: ``docs/guides/tls.md``."""


def format_reference() -> str:
    """Return the sections of the reference."""
    texts = finding_help.load_documentation()
    blocks = []
    for section, codes in itertools.groupby(sorted(texts), _get_section):
        blocks.append(f"## {section}")
        for code in codes:
            definition = findings.TABLE[code]
            # The heading is the code alone, so that links survive a change of the title.
            blocks.append(f"### {code}")
            harmless = ", harmless" if code in HARMLESS_WARNINGS else ""
            blocks.append(f"**{_capitalize(definition.title)}** (`{definition.level}`{harmless})")
            for heading, text in texts[code].sections.items():
                blocks.append(f"*{heading}:* " + _PAGE.sub(r"[\g<0>](../\1)", text))
    return code_links.add_links("\n\n".join(blocks) + "\n", code_links.REFERENCE)


def _get_section(code: str) -> str:
    return SECTIONS.get(code[:4]) or SECTIONS.get(code[:3], "Other findings")


def _capitalize(title: str) -> str:
    """Capitalize a title, unless it starts with a name such as gRPC or spec.canary."""
    word = title.partition(" ")[0]
    is_name = not (word.isalpha() and word.islower()) and word not in ("built-in", "cluster-local")
    return title if is_name else title[0].upper() + title[1:]
