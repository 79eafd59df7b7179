"""Format the index of finding codes, which has one line for each."""

import itertools

from ingressctl.core import findings
from ingressctl.finding_codes.harm import HARMLESS_WARNINGS
from ingressctl.finding_codes.symptoms import TRACED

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


def format_index() -> str:
    """Return the sections of the index."""
    blocks = []
    for section, codes in itertools.groupby(sorted(findings.TABLE), _get_section):
        blocks += [f"## {section}", "\n".join(map(_format_line, codes))]
    return "\n\n".join(blocks) + "\n"


def _format_line(code: str) -> str:
    definition = findings.TABLE[code]
    harmless = ", harmless" if code in HARMLESS_WARNINGS else ""
    if code in TRACED and definition.level == "warning":
        harmless = ", traced"
    # The anchor is the code alone, so that links survive a change of the title.
    anchor = f'<a id="{code.lower()}"></a>'
    return f"- {anchor}`{code}` {_capitalize(definition.title)} ({definition.level}{harmless})"


def _get_section(code: str) -> str:
    return SECTIONS.get(code[:4]) or SECTIONS.get(code[:3], "Other findings")


def _capitalize(title: str) -> str:
    """Capitalize a title, unless it starts with a name such as gRPC or spec.canary."""
    word = title.partition(" ")[0]
    is_name = not (word.isalpha() and word.islower()) and word not in ("built-in", "cluster-local")
    return title if is_name else title[0].upper() + title[1:]
