"""Translate path rewrites into Envoy's prefix_rewrite or regex_rewrite.

The result must agree with `core.table`. Neither Envoy option is aware of path elements,
so the choice depends on trailing slashes.
"""

import re

from envoy.config.route.v3 import route_components_pb2 as components

from ingressctl.core.model import PathMatch, RewritePath


def set_rewrite(
    action: components.RouteAction, rewrite: RewritePath, path: PathMatch | None
) -> None:
    """Set a rewrite on `action` that keeps exactly one slash between path elements.

    A plain prefix_rewrite of /a to / would turn /a/b into //b.
    """
    value, bare = rewrite.value, rewrite.value.rstrip("/")
    if rewrite.kind == "regex":
        _substitute(action, rewrite.pattern, value)
    elif rewrite.kind == "full" or path is None:
        _substitute(action, "^/.*$", _escape_substitution(value))
    elif path.kind == "regex":
        _rewrite_all(action, value)
    elif path.kind == "exact":
        tail = path.value[len(path.value.rstrip("/")) :]
        _substitute(action, "^/.*$", _escape_substitution(bare + tail if tail else value or "/"))
    else:
        _rewrite_prefix(action, path.value.rstrip("/"), value)


def _rewrite_all(action: components.RouteAction, value: str) -> None:
    """Replace the whole path, keeping trailing slashes."""
    if value.endswith("/"):
        _substitute(action, "^/.*$", _escape_substitution(value))
    else:
        _substitute(action, "^/.*?(/*)$", _escape_substitution(value) + r"\1")


def _rewrite_prefix(action: components.RouteAction, prefix: str, value: str) -> None:
    if not prefix:
        action.prefix_rewrite = value.rstrip("/") + "/"
    elif value.endswith("/"):
        _substitute(action, f"^{re.escape(prefix)}/?", _escape_substitution(value))
    elif value:
        action.prefix_rewrite = value
    else:
        _rewrite_prefix(action, prefix, "/")


def _substitute(action: components.RouteAction, pattern: str, value: str) -> None:
    action.regex_rewrite.pattern.regex = pattern
    action.regex_rewrite.substitution = value


def _escape_substitution(text: str) -> str:
    return text.replace("\\", "\\\\")
