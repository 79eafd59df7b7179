"""Selection of the headers to forward from the client to steps and back.

Pattern matches are cached per header name, so a request normally only needs lookups.
"""

import logging
import re
from collections.abc import Callable, Iterable, Iterator

import msgspec

from ingressctl.api.formats.regexes import header_patterns, re2
from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http.interfaces import Headers

LOG = logging.getLogger("ingressctl.router")

Header = tuple[bytes, bytes]
Match = Callable[[str], bool]

FRAMING_HEADERS = frozenset({b"host", b"content-length", b"transfer-encoding", b"expect"})
"""Never forwarded, because they apply to one message on one connection."""

ENTITY_HEADERS = frozenset(
    {b"content-type", b"content-encoding", b"inference-header-content-length"}
)
"""Headers needed to interpret a body."""

TRACE_HEADERS = frozenset({b"traceparent", b"tracestate", b"baggage", b"x-request-id"})
"""Forwarded regardless of the patterns, so that calls can be correlated."""

MAX_CACHED_NAMES = 1024
"""Bound on the match cache, whose keys are controlled by clients."""


_JSON_LIST_START = re.compile(r"\s*\[\s*\"")
"""Distinguishes a JSON list of strings from a pattern that starts with a character class."""


class InvalidPatternListError(ValueError):
    """PROPAGATE_HEADERS starts like a JSON list of strings but is not a valid one."""


def parse_env_patterns(text: str | None, compat: Compat) -> list[str] | None:
    """Parse PROPAGATE_HEADERS as a JSON list or as KServe's comma-separated list.

    Raises InvalidPatternListError.
    """
    if text is None:
        return None
    if compat.is_enabled(Switch.ROUTER_EXACT_HEADER_MATCH) and text.lstrip().startswith("["):
        try:
            return msgspec.json.decode(text, type=list[str])
        except msgspec.DecodeError as error:
            if _JSON_LIST_START.match(text):
                raise InvalidPatternListError(str(error)) from None
    return text.split(",")


def find_invalid_patterns(patterns: Iterable[str], compat: Compat) -> Iterator[tuple[str, str]]:
    """Yield each invalid pattern with the reason."""
    for pattern in patterns:
        reason = header_patterns.find_error(
            pattern, whole=compat.is_enabled(Switch.ROUTER_EXACT_HEADER_MATCH)
        )
        if reason:
            yield pattern, reason


def warn_invalid_patterns(patterns: Iterable[str], compat: Compat) -> None:
    """Log the PROPAGATE_HEADERS patterns that are ignored, as KServe's router does."""
    for pattern, reason in find_invalid_patterns(patterns, compat):
        LOG.warning(
            "ignoring invalid pattern in PROPAGATE_HEADERS",
            extra={"keys": {"pattern": pattern, "error": reason}},
        )


class HeaderFilter:
    """Selects headers by pattern, with fixed sets that are always or never selected."""

    def __init__(
        self, matches: Iterable[Match], always: frozenset[bytes], never: frozenset[bytes]
    ) -> None:
        self._matches = tuple(matches)
        self._always = always
        self._never = never
        self._cache: dict[bytes, bool] = {}

    def pick(self, headers: Headers) -> list[Header]:
        """Return the selected headers in their original order."""
        cache = self._cache
        picked = []
        for field in headers:
            name = field[0]
            allowed = cache.get(name)
            if allowed is None:
                allowed = self._decide(name)
            if allowed:
                picked.append(field)
        return picked

    def _decide(self, name: bytes) -> bool:
        allowed = name in self._always or (name not in self._never and self._is_matched(name))
        if len(self._cache) < MAX_CACHED_NAMES:
            self._cache[name] = allowed
        return allowed

    def _is_matched(self, name: bytes) -> bool:
        if len(name) > header_patterns.MAX_NAME_LENGTH:
            return False
        text = canonicalize(name)
        return any(match(text) for match in self._matches)


def canonicalize(name: bytes) -> str:
    """Return the header name in Go's canonical form, such as `X-Request-Id`."""
    return "-".join(part.capitalize() for part in name.decode("latin-1").split("-"))


def compile_matchers(patterns: Iterable[str], compat: Compat) -> list[Match]:
    """Compile the patterns, skipping invalid ones.

    KServe matches anywhere in the canonical name, and its empty pattern matches every name. By
    default, ingressctl matches the whole name, ignoring case.
    """
    if compat.is_enabled(Switch.ROUTER_EMPTY_HEADER_LIST):
        patterns = [pattern for pattern in patterns if pattern.strip()]
    whole = compat.is_enabled(Switch.ROUTER_EXACT_HEADER_MATCH)
    return [
        match for match in (_compile_matcher(pattern, whole=whole) for pattern in patterns) if match
    ]


def _compile_matcher(pattern: str, *, whole: bool) -> Match | None:
    try:
        compiled = header_patterns.compile_pattern(pattern, whole=whole)
    except re2.PatternError:
        return None
    if whole:
        return lambda name: compiled.fullmatch(name) is not None
    return lambda name: compiled.search(name) is not None


def build_request_filter(patterns: Iterable[str], compat: Compat) -> HeaderFilter:
    """Build the filter for client headers sent to a step in addition to entity headers."""
    never = FRAMING_HEADERS
    if compat.is_enabled(Switch.ROUTER_CONTENT_HEADERS):
        never = never | ENTITY_HEADERS | {b"accept-encoding"}
    always = TRACE_HEADERS if compat.is_enabled(Switch.ROUTER_PROPAGATE_TRACES) else frozenset()
    return HeaderFilter(compile_matchers(patterns, compat), always, never)


def build_response_filter(patterns: Iterable[str], compat: Compat) -> HeaderFilter:
    """Build the filter for step response headers returned to the client."""
    always = set()
    if compat.is_enabled(Switch.ROUTER_STREAM_RESPONSES):
        always.add(b"content-type")
    if compat.is_enabled(Switch.ROUTER_CONTENT_HEADERS):
        always |= {b"content-encoding", b"inference-header-content-length"}
    return HeaderFilter(
        compile_matchers(patterns, compat), frozenset(always), FRAMING_HEADERS | ENTITY_HEADERS
    )
