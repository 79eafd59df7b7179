"""Render the route map as one self-contained page.

Input text is embedded only as JSON, which the script inserts as text nodes. The content security
policy allows nothing but the page's own script and style.
"""

import base64
import hashlib
import json
from collections.abc import Mapping
from importlib import resources
from string import Template
from typing import Any

from ingressctl.api.formats.messages import terminal_text


def render(data: Mapping[str, Any]) -> str:
    """Return the page for the result of `content.build`."""
    template, style, script = (
        resources.files(__package__).joinpath(f"page.{suffix}").read_text("utf-8")
        for suffix in ("html", "css", "js")
    )
    embedded = json.dumps(data, separators=(",", ":")).replace("<", "\\u003c")
    return Template(template).substitute(
        style=style,
        style_hash=_hash(style),
        script=script,
        script_hash=_hash(script),
        data=terminal_text.escape_serialized(embedded),
    )


def _hash(text: str) -> str:
    return "sha256-" + base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()
