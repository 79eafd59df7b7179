"""The changes that an Envoy listener makes to a request before it selects a route."""

import re
from collections.abc import Mapping

from ingressctl.api.refs import Ref
from ingressctl.core.values import Value

_ESCAPED_SLASH = re.compile("%(2f|5c)", re.IGNORECASE)
_SLASHES = re.compile("//+")


class Normalization(Value, frozen=True):
    """The settings of a listener, as Envoy Gateway's ClientTrafficPolicy names them.

    `source` is the object that sets them, or the Gateway if they are its defaults.
    """

    source: Ref
    merges_slashes: bool = True
    escaped_slashes: str = "UnescapeAndRedirect"
    underscores: str = "RejectRequest"

    def find_rejection(self, path: str, headers: Mapping[str, str]) -> tuple[int, str]:
        """Return the status with which the listener responds itself and the reason, or (0, "")."""
        name = next((name for name in headers if "_" in name), "")
        if name and self.underscores == "RejectRequest":
            return 400, f"header {name} has an underscore"
        status = {"RejectRequest": 400, "UnescapeAndRedirect": 307}.get(self.escaped_slashes, 0)
        if status and _ESCAPED_SLASH.search(path.partition("?")[0]):
            return status, "the path has an escaped slash"
        return 0, ""

    def rewrite_path(self, path: str) -> str:
        """Return the path with its slashes unescaped and merged. The query is left unchanged."""
        bare, mark, query = path.partition("?")
        if self.escaped_slashes.startswith("Unescape"):
            bare = _ESCAPED_SLASH.sub("/", bare)  # Envoy then turns a backslash into a slash
        return (_SLASHES.sub("/", bare) if self.merges_slashes else bare) + mark + query

    def filter_headers(self, headers: Mapping[str, str]) -> Mapping[str, str]:
        """Return the headers that routes and backends see."""
        is_dropping = self.underscores == "DropHeader"
        return {name: text for name, text in headers.items() if not (is_dropping and "_" in name)}
