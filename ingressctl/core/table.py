"""The route table: gateways, virtual hosts and ordered rules, as a proxy sees them.

Providers read their objects into a `Table`, sorted by their gateway's precedence rules. Evaluation
is then the same for all of them: select the gateway, the most specific host and the first matching
rule. Routes rejected by a listener, namespace policy or missing grant stay in the table with a
reason for `explain`. Virtual hosts are indexed by gateway and host, and the rules of a large host
by path and header, so lookup time does not grow with their number.

`explain` evaluates a table without consulting the route model. Its results can therefore be checked
against a proxy: a test configures a real Envoy with random services and compares the responses.
"""

import re
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Literal

from ingressctl.api.formats.regexes import re2
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.matching.cors import ANY_ORIGIN
from ingressctl.core.matching.normalization import Normalization
from ingressctl.core.matching.rule_index import RuleIndex
from ingressctl.core.model import (
    Access,
    Filter,
    HeaderMatch,
    Match,
    PathMatch,
    Redirect,
    RewriteHost,
    RewritePath,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes

NO_BACKEND = 503
"""HTTP status for a rule that has no backend with a positive weight."""

AFTER_CATCH_ALL = "follows a catch-all rule in the same object"
"""Why a match never applies, if Istio drops its rule."""
MODEL_HEADER = ":model"
"""Stands for the body's `model` among the headers of the requests and matches of route tables."""

_MIN_INDEXED_RULES = 24
"""Scanning fewer rules is faster than indexing them."""

_PORT = re.compile(r":\d+$")

_DEFAULT_PORTS = {"http": 80, "https": 443}

_DOTS = re.compile(r"/(?:\.|%2[eE]){1,2}(?:/|$)")


class Request(Value, frozen=True):
    """A request as received by the gateway. Header names are lower case.

    Port 0 matches any listener. With any other port, the scheme must match the listener too.
    """

    method: str
    host: str
    path: str
    headers: Mapping[str, str] = {}
    entry: str = ""
    scheme: Literal["http", "https"] = "http"
    port: int = 0

    @property
    def bare_host(self) -> str:
        """The lower-case host without its port."""
        return (_PORT.sub("", self.host) if ":" in self.host else self.host).lower()

    @property
    def bare_path(self) -> str:
        """The normalized path without query and fragment, as used for matching."""
        return normalize_path(self.path.partition("?")[0].partition("#")[0])

    def header(self, name: str) -> str | None:
        """Return the value of a header, or of one that Envoy derives, or None."""
        name = name.lower()
        if name in (":authority", "host"):
            return self.host
        pseudo = {
            ":method": self.method,
            ":scheme": self.scheme,
            ":path": self.path,
            "x-forwarded-proto": self.headers.get("x-forwarded-proto", self.scheme),
        }
        return pseudo.get(name, self.headers.get(name))

    def parameter(self, name: str) -> str | None:
        """Return the first value of a query parameter, or None."""
        query = self.path.partition("#")[0].partition("?")[2]
        pairs = (part.partition("=") for part in query.split("&"))
        return next((value for key, _, value in pairs if key == name), None)


class TableMatch(Value, frozen=True):
    """A match with gateway-specific semantics.

    `prefix` selects matching by path element (Gateway API, Ingress) or by character
    (VirtualService, Envoy). `without` lists headers that must not match, and `query` lists
    parameters that must. `entries` and `port` restrict the match to certain gateways or one port.
    `never` explains why nothing can match, such as a pattern that the proxy rejects.
    """

    match: Match
    prefix: Literal["element", "character"] = "element"
    ignore_case: bool = False
    without: tuple[HeaderMatch, ...] = ()
    query: tuple[HeaderMatch, ...] = ()
    entries: tuple[str, ...] = ()
    port: int = 0
    never: str = ""
    undecided: bool = False
    """Whether `never` names a condition that cannot be evaluated, so the match may apply."""


@dataclass(frozen=True, slots=True)
class InvalidBackend:
    """An invalid backend. The gateway returns `status` for its share of requests."""

    split: WeightedBackend
    status: int
    reason: str
    is_bad_reference: bool = False
    """Whether the cause is something other than a missing Service or port."""


class TableRule(Value, frozen=True):
    """A rule and the object that defines it.

    A rule without backends returns `direct_status` (500 in Gateway API). `retries` is None if the
    gateway's default applies.
    """

    source: Ref
    name: str
    matches: tuple[TableMatch, ...]
    splits: tuple[WeightedBackend, ...]
    filters: tuple[Filter, ...] = ()
    timeout: str = ""
    retries: int | None = None
    direct_status: int = 0
    refused: tuple[InvalidBackend, ...] = ()
    note: str = ""
    """A user-facing note about parts of the object that are not evaluated."""
    mirrors: tuple[tuple[WeightedBackend, float], ...] = ()
    """Each backend that gets copies of requests, with the fraction that is copied."""
    backend_filters: tuple[tuple[Filter, ...], ...] = ()
    """The additional filters of each of `splits`. Empty if no backend has any."""
    derives_port: bool = False
    """Whether a redirect without a port uses that of its scheme, or else of the listener."""
    start_timeout: str = ""
    """The timeout for the start of the response."""
    cors_origins: tuple[HeaderMatch, ...] = ()
    """The origins whose CORS preflight requests the gateway answers itself."""
    access: Access | None = None
    timeout_origin: str = ""
    """The policy or default that sets `timeout`, if the rule does not."""
    guard: Ref | None = None
    """The Ingress whose annotations keep anonymous clients from the rule."""
    direct_text: str = ""
    """The message that comes with `direct_status`."""

    @property
    def status(self) -> int:
        """The status that the proxy returns directly, or 0 if it forwards the request."""
        for item in self.filters:
            if isinstance(item, Redirect):
                return item.status
        return self.direct_status or (0 if self.shares() else NO_BACKEND)

    def shares(self) -> tuple[tuple[WeightedBackend, float], ...]:
        """Return each backend, including invalid ones, with its fraction of the traffic."""
        splits = (*self.splits, *(item.split for item in self.refused))
        if len(splits) == 1 and splits[0].weight is None:
            return ((splits[0], 1.0),)
        total = sum(split.weight or 0 for split in splits)
        return tuple((split, (split.weight or 0) / total) for split in splits) if total else ()


class VirtualHost(Value, frozen=True):
    """Hosts (exact, ``*.x`` or ``*``) and their rules on a set of gateways.

    Empty `entries` or `ports` match all gateways or ports. With `one_label`, a wildcard matches a
    single DNS label, as in Ingress. For a request without a port, virtual hosts with the same
    `scheme` are tried first. `listener` is a display name.
    """

    entries: tuple[str, ...]
    hosts: tuple[str, ...]
    rules: tuple[TableRule, ...]
    ports: tuple[int, ...] = ()
    one_label: bool = False
    scheme: Literal["", "http", "https"] = ""
    listener: str = ""
    normalization: Normalization | None = None

    def matches_listener(self, request: Request) -> bool:
        """Return whether the request's port and scheme match the listener."""
        if not request.port or not self.ports:
            return True
        return request.port in self.ports and self.scheme in ("", request.scheme)

    def admits(self, pattern: str, request: Request) -> bool:
        """Check the listener and wildcard depth for a request that matches `pattern`."""
        if not self.matches_listener(request):
            return False
        if not self.one_label or not pattern.startswith("*."):
            return True
        return "." not in request.bare_host[: -len(pattern) + 1]


@dataclass(frozen=True, slots=True)
class RejectedRoute:
    """An object, or part of one, that a gateway rejects, with a user-facing reason."""

    source: Ref
    entry: str
    hosts: tuple[str, ...]
    reason: str
    has_listener: bool = False
    """Whether a listener admits the route, so that the gateway rejects it for its content."""


@dataclass(frozen=True, slots=True)
class UnknownRoute:
    """An object that its provider can read only in part or not at all, with the reason."""

    source: Ref
    reason: str

    def to_finding(self) -> Finding:
        """Return the finding that reports the object."""
        return Finding.of(codes.ROUTES_UNKNOWN, self.source, text=self.reason)


class SkippedRule(Value, frozen=True):
    """A rule that was not selected, with the reason."""

    source: Ref
    rule: str
    reason: str
    broken: bool = False
    """Whether the rule was skipped because of an invalid regular expression."""


class Hop(Value, frozen=True):
    """The rule selected at one gateway, and the request that it forwards.

    `virtual_host` is the matching host pattern. `host` and `path` are the values after rewrites.
    `losers` are in evaluation order.
    """

    entry: str
    rule: TableRule
    virtual_host: str
    host: str
    path: str
    headers: Mapping[str, str]
    losers: tuple[SkippedRule, ...] = ()
    location: str = ""
    """The Location header, if the rule redirects."""
    backend_hops: tuple[Hop, ...] = ()

    def for_backend(self, index: int) -> Hop:
        """Return the hop after the filters of the backend at `index` in `rule.shares()`."""
        return self.backend_hops[index] if index < len(self.backend_hops) else self


@dataclass(frozen=True, slots=True)
class NoRoute:
    """The result when no rule matches. The proxy responds with `status`.

    `virtual_host` is the selected host pattern, or "" if no host matched.
    """

    entry: str
    status: int
    losers: tuple[SkippedRule, ...]
    virtual_host: str = ""


@dataclass(frozen=True)
class Table:
    """The routes defined by one provider's objects.

    `known` lists gateways that exist even if no route binds to them. `findings` report problems in
    reading the objects. With `any_spelling`, a trailing dot or ``.localhost`` in the request's host
    is ignored.
    """

    provider: str
    hosts: tuple[VirtualHost, ...]
    refusals: tuple[RejectedRoute, ...] = ()
    findings: tuple[Finding, ...] = ()
    known: tuple[str, ...] = ()
    any_spelling: bool = False
    unknown: tuple[UnknownRoute, ...] = ()

    @cached_property
    def _by_host(self) -> Mapping[tuple[str, str], tuple[VirtualHost, ...]]:
        found: dict[tuple[str, str], list[VirtualHost]] = {}
        for virtual_host in self.hosts:
            for entry in virtual_host.entries or ("",):
                for host in virtual_host.hosts:
                    found.setdefault((entry, host.lower() or "*"), []).append(virtual_host)
        return {key: tuple(hosts) for key, hosts in found.items()}

    @cached_property
    def _rule_indexes(self) -> dict[int, RuleIndex]:
        """The indexes that have been built so far, by the `id` of their virtual host."""
        return {}

    @cached_property
    def _rejections(self) -> Mapping[str, list[int]]:
        """The positions in `refusals`, by host pattern."""
        found: dict[str, list[int]] = {}
        for position, refusal in enumerate(self.refusals):
            for host in refusal.hosts:
                found.setdefault(host.lower() or "*", []).append(position)
        return found

    @cached_property
    def _findings_by_subject(self) -> Mapping[Ref | str, list[int]]:
        """The positions in `findings`, by their object and by its name as a gateway."""
        found: dict[Ref | str, list[int]] = {}
        for position, finding in enumerate(self.findings):
            for subject in finding.refs[:1]:
                found.setdefault(subject, []).append(position)
                found.setdefault(f"{subject.namespace}/{subject.name}", []).append(position)
        return found

    @cached_property
    def entries(self) -> tuple[str, ...]:
        """The gateway names, in order of first appearance."""
        bound = (entry for virtual_host in self.hosts for entry in virtual_host.entries)
        return tuple(dict.fromkeys((*bound, *self.known)))

    @cached_property
    def has_normalization(self) -> bool:
        """Whether any listener may change or reject a request before it is matched."""
        return any(virtual_host.normalization for virtual_host in self.hosts)

    def match(self, request: Request) -> Hop | NoRoute:
        """Return the rule that handles `request` at its gateway, or why there is none.

        The most specific host is selected (exact, longest wildcard, ``*``), then its first matching
        rule. If no rule matches, the result is 404: Envoy, Istio and Gateway API never fall back to
        a less specific host.
        """
        return self._match(request, lambda host, _: host.rules)

    def match_briefly(self, request: Request) -> Hop | NoRoute:
        """Match a request, but list as losers only the rules that `narrow` keeps."""
        return self._match(request, self.narrow)

    def _match(
        self, request: Request, list_rules: Callable[[VirtualHost, Request], Sequence[TableRule]]
    ) -> Hop | NoRoute:
        candidates = list(self.candidates(request))
        if not candidates:
            return NoRoute(
                request.entry,
                404,
                (*self._iter_listener_mismatches(request), *self._list_rejections(request)),
            )
        pattern, virtual_host = candidates[0]
        hidden = [
            SkippedRule(rule.source, rule.name, f"its host {other} is less specific than {pattern}")
            for other, host in candidates
            if other != pattern  # the same host on another port is not hidden
            for rule in list_rules(host, request)
        ]
        rules = list_rules(virtual_host, request)
        losers: list[SkippedRule] = []
        for index, rule in enumerate(rules):
            found = _evaluate_rule(rule, request, pattern)
            if isinstance(found, SkippedRule):
                losers.append(found)
                continue
            later = rules[index + 1 :]
            losers += [SkippedRule(late.source, late.name, "comes later") for late in later]
            return replace(found, losers=(*losers, *hidden, *self._list_rejections(request)))
        return NoRoute(
            request.entry, 404, (*losers, *hidden, *self._list_rejections(request)), pattern
        )

    def find_hop(self, request: Request) -> Hop | None:
        """Return the hop that `match` selects, without the cost of explaining the other rules."""
        for pattern, virtual_host in self.candidates(request):
            for rule in self.narrow(virtual_host, request):
                if len(rule.matches) == 1 and rule.matches[0].never:
                    continue
                if isinstance(found := _evaluate_rule(rule, request, pattern), Hop):
                    return found
            break
        return None

    def narrow(self, host: VirtualHost, request: Request) -> Sequence[TableRule]:
        """Return the rules of one of `hosts` in order, without some that cannot match the request.

        A rule with an invalid regular expression always stays, so that it is reported.
        """
        if len(host.rules) < _MIN_INDEXED_RULES:
            return host.rules
        if id(host) not in self._rule_indexes:
            self._rule_indexes[id(host)] = RuleIndex(
                () if any(map(pattern_fault, rule.matches)) else rule.matches for rule in host.rules
            )
        return [host.rules[position] for position in self._rule_indexes[id(host)].find(request)]

    def list_findings(self, routes: Iterable[Ref], entry: str) -> list[Finding]:
        """Return the findings about some routes and a gateway, in order."""
        subjects: set[Ref | str] = {entry, *routes}
        found = (self._findings_by_subject.get(subject, ()) for subject in subjects)
        return [self.findings[position] for position in sorted(set().union(*found))]

    def pattern_faults(self, *, trusted: Container[Ref] = ()) -> Iterator[tuple[TableRule, str]]:
        """Yield (rule, error) for each invalid regex outside the `trusted` objects."""
        rules = (rule for host in self.hosts for rule in host.rules)
        for rule in dict.fromkeys(rule for rule in rules if rule.source not in trusted):
            error = next(filter(None, map(pattern_fault, rule.matches)), "")
            if error:
                yield rule, error

    def candidates(self, request: Request) -> Iterator[tuple[str, VirtualHost]]:
        """Yield the matching host patterns and virtual hosts, most specific first."""
        if not self.hosts:  # a trace asks the table of every installed provider
            return
        by_host, entries = self._by_host, (request.entry, "") if request.entry else ("",)
        for pattern in self._iter_host_patterns(request.bare_host):
            hosts = [
                virtual_host
                for entry in entries
                for virtual_host in by_host.get((entry, pattern), ())
                if virtual_host.admits(pattern, request)
            ]
            if len(hosts) > 1:
                hosts.sort(key=lambda found: found.scheme not in ("", request.scheme))
            for virtual_host in hosts:
                yield pattern, virtual_host

    def _iter_host_patterns(self, host: str) -> Iterator[str]:
        """Yield the host as sent, then its canonical form, then wildcards."""
        if not self.any_spelling:
            return patterns(host)
        bare = host.removesuffix(".")
        canonical = bare.removesuffix(".localhost") or bare
        return iter(dict.fromkeys((host, *patterns(canonical))))

    def _iter_listener_mismatches(self, request: Request) -> Iterator[SkippedRule]:
        """Yield the objects that serve the host only on other listeners of the gateway."""
        for _, virtual_host in self.candidates(replace(request, port=0)):
            ports = " and ".join(map(str, virtual_host.ports))
            protocol = f"{virtual_host.scheme.upper()} " if virtual_host.scheme else ""
            reason = (
                f"{virtual_host.listener or request.entry} is {protocol}on port {ports}; "
                f"the request is {request.scheme} on port {request.port}"
            )
            sources = dict.fromkeys(rule.source for rule in virtual_host.rules)
            yield from (SkippedRule(source, "", reason) for source in sources)

    def _list_rejections(self, request: Request) -> tuple[SkippedRule, ...]:
        if not self.refusals:
            return ()
        found = (self._rejections.get(pattern, ()) for pattern in patterns(request.bare_host))
        refusals = (self.refusals[position] for position in sorted(set().union(*found)))
        return tuple(
            SkippedRule(refusal.source, "", refusal.reason)
            for refusal in refusals
            if refusal.entry in ("", request.entry)
        )


def patterns(host: str) -> Iterator[str]:
    """Yield every pattern that matches a host without port, most specific first."""
    yield host
    index = host.find(".")
    while index >= 0:
        yield "*" + host[index:]
        index = host.find(".", index + 1)
    yield "*"


def host_matches(pattern: str, host: str) -> bool:
    """Return whether a pattern (exact, ``*.x``, ``*``) matches a lower-case host."""
    pattern = pattern.lower()
    if pattern in ("*", ""):
        return True
    if pattern.startswith("*."):
        return host.endswith(pattern[1:]) and len(host) > len(pattern) - 1
    return pattern == host


def _evaluate_rule(rule: TableRule, request: Request, pattern: str) -> Hop | SkippedRule:
    """Return the resulting hop if the rule matches, otherwise the reason it does not."""
    reasons: dict[str, None] = {}
    broken = False
    for match in rule.matches or (None,):
        try:
            reason = mismatch(match, request) if match else ""
            if not reason:
                return _build_hop(request, _apply_cors(rule, request), match, pattern)
        except re2.PatternError as error:
            reason, broken = str(error), True
        reasons[reason] = None
    return SkippedRule(rule.source, rule.name, "; ".join(reasons), broken)


def _apply_cors(rule: TableRule, request: Request) -> TableRule:
    """Replace a forwarding rule with a direct response if the request is an allowed preflight."""
    origin = request.header("origin") if rule.cors_origins and request.method == "OPTIONS" else ""
    if not origin or not request.header("access-control-request-method") or rule.status:
        return rule
    if not any(
        header_matches(allowed, origin) or header_matches(allowed, ANY_ORIGIN)
        for allowed in rule.cors_origins
    ):
        return rule
    name = f"{rule.name} (CORS preflight)"
    return TableRule(rule.source, name, rule.matches, (), direct_status=200)


def pattern_fault(table_match: TableMatch) -> str:
    """Return the error for the first invalid regex in the match, or ""."""
    match = table_match.match
    values = [
        part.value
        for part in (*match.headers, *table_match.without, *table_match.query)
        if part.kind == "regex"
    ]
    if match.path is not None and match.path.kind == "regex":
        values.append(match.path.value)
    return next(filter(None, map(re2.find_error, values)), "")


def mismatch(table_match: TableMatch, request: Request) -> str:
    """Return why the request does not match, or "" if it does. Raises PatternError."""
    if table_match.never:
        return table_match.never
    if table_match.entries and request.entry not in table_match.entries:
        return f"is for {', '.join(table_match.entries)} only"
    if table_match.port and request.port and table_match.port != request.port:
        return f"is for port {table_match.port} only"
    match = table_match.match
    if match.method and match.method != request.method:
        return f"method is not {match.method}"
    path = match.path and _find_path_mismatch(table_match, request.bare_path)
    return path or next(_iter_value_mismatches(table_match, request), "")


def _iter_value_mismatches(table_match: TableMatch, request: Request) -> Iterator[str]:
    for header in table_match.match.headers:
        if not header_matches(header, request.header(header.name)):
            subject = "the body's model" if header.name == MODEL_HEADER else f"header {header.name}"
            yield f"{subject} is not {_describe_match(header)}"
    for header in table_match.without:
        value = request.header(header.name)
        if header_matches(header, value if header.kind == "present" else value or ""):
            yield f"header {header.name} is {_describe_match(header)}, which is excluded"
    for parameter in table_match.query:
        if not header_matches(parameter, request.parameter(parameter.name)):
            yield f"query parameter {parameter.name} is not {_describe_match(parameter)}"


def _describe_match(header: HeaderMatch) -> str:
    return "present" if header.kind == "present" else f"{header.kind} {header.value!r}"


def _find_path_mismatch(table_match: TableMatch, path: str) -> str:
    path_match = table_match.match.path
    if path_match is None:
        return ""
    value = path_match.value
    if path_match.kind == "regex":
        return "" if re2.full_match(value, path) else f"path does not match {value}"
    if table_match.ignore_case:
        path, value = path.lower(), value.lower()
    if path_match.kind == "exact":
        return "" if path == value else f"path is not {path_match.value}"
    by_character = table_match.prefix == "character"
    fits = path.startswith(value) if by_character else below(path, value)
    return "" if fits else f"path does not have prefix {path_match.value}"


def below(path: str, prefix: str) -> bool:
    """Return whether `prefix` matches by path element: /a matches /a, /a/ and /a/b."""
    bare = prefix.rstrip("/")
    return path == bare or path.startswith(bare + "/")


def header_matches(header: HeaderMatch, value: str | None) -> bool:
    """Return whether a header value (None if missing) satisfies the match."""
    if value is None:
        return False
    if header.kind == "present":
        return True
    if header.kind == "exact":
        return value == header.value
    if header.kind == "prefix":
        return value.startswith(header.value)
    return re2.full_match(header.value, value)


def _build_hop(
    request: Request, rule: TableRule, winning_match: TableMatch | None, pattern: str
) -> Hop:
    """Apply the rule's filters. Raises PatternError for an invalid rewrite."""
    host, path, headers = apply_filters(request, rule.filters, winning_match)
    location = _build_location(request, rule, path)
    backend_hops = tuple(
        _build_hop(request, _add_filters(rule, filters), winning_match, pattern)
        for filters in rule.backend_filters
    )
    return Hop(request.entry, rule, pattern, host, path, headers, (), location, backend_hops)


def _add_filters(rule: TableRule, filters: tuple[Filter, ...]) -> TableRule:
    """Append a backend's filters. Its path rewrite replaces that of the rule."""
    rewrites = any(isinstance(item, RewritePath) for item in filters)
    kept = (item for item in rule.filters if not (rewrites and isinstance(item, RewritePath)))
    return replace(rule, filters=(*kept, *filters), backend_filters=())


def _build_location(request: Request, rule: TableRule, path: str) -> str:
    """Return the URL that the rule redirects to, or "". `path` is the rewritten path."""
    redirect = next((item for item in rule.filters if isinstance(item, Redirect)), None)
    if redirect is None:
        return ""
    scheme, port = redirect.scheme or request.scheme, redirect.port
    host = redirect.host or request.host.removesuffix(f":{_DEFAULT_PORTS[request.scheme]}")
    if not port and rule.derives_port:
        port = _DEFAULT_PORTS.get(redirect.scheme, request.port)
    if port:
        host = _PORT.sub("", host) + ("" if port == _DEFAULT_PORTS.get(scheme) else f":{port}")
    if redirect.path:
        _, mark, query = path.partition("?")
        path = redirect.path if "?" in redirect.path else redirect.path + mark + query
    return f"{scheme}://{host}/{path.removeprefix('/')}"


def sources(tables: Iterable[Table]) -> frozenset[Ref]:
    """Return the objects that define the rules in `tables`."""
    return frozenset(
        rule.source
        for table in tables
        for virtual_host in table.hosts
        for rule in virtual_host.rules
    )


def normalize_path(path: str) -> str:
    """Resolve ``.`` and ``..`` segments, as gateways do before forwarding."""
    if not _DOTS.search(path):
        return path
    kept: list[str] = []
    elements = path.split("/")[1:]
    for index, element in enumerate(elements):
        plain = re.sub("%2e", ".", element, flags=re.IGNORECASE)
        if plain not in (".", ".."):
            kept.append(element)
            continue
        if plain == "..":
            del kept[-1:]
        if index == len(elements) - 1:
            kept.append("")
    return "/" + "/".join(kept)


def apply_filters(
    request: Request, filters: tuple[Filter, ...], winning_match: TableMatch | None
) -> tuple[str, str, Mapping[str, str]]:
    """Apply the filters in order and return the host, path (with query) and headers."""
    bare, mark, query = request.path.partition("?")
    host, path = request.host, normalize_path(bare) + mark + query
    headers = dict(request.headers)
    for item in filters:
        if isinstance(item, RewriteHost):
            host = item.host
        elif isinstance(item, RewritePath):
            path = rewrite_path(path, item, winning_match)
        elif isinstance(item, SetHeaders):
            host = set_headers(headers, item, host)
    return host, path, headers


def set_headers(headers: dict[str, str], item: SetHeaders, host: str) -> str:
    """Modify `headers` in place and return the resulting Host."""
    for name, value in item.headers:
        if name.lower() in ("host", ":authority"):
            host = value
        else:
            headers[name.lower()] = value
    for name, value in item.add:
        before = headers.get(name.lower())
        headers[name.lower()] = value if before is None else f"{before},{value}"
    for name in item.remove:
        headers.pop(name.lower(), None)
    return host


def rewrite_path(path: str, rewrite: RewritePath, winning_match: TableMatch | None) -> str:
    """Apply a path rewrite, preserving the query string."""
    bare, mark, query = path.partition("?")
    if rewrite.kind == "regex":
        return re2.replace_all(rewrite.pattern, rewrite.value, bare) + mark + query
    if rewrite.kind == "full":
        return rewrite.value + mark + query
    path_match = (winning_match.match.path if winning_match else None) or PathMatch("prefix", "/")
    matched = bare if path_match.kind == "regex" else path_match.value
    if winning_match is None or winning_match.prefix == "character":
        return rewrite.value + bare[len(matched) :] + mark + query
    rest = bare[len(matched.rstrip("/")) :]
    joined = rewrite.value.rstrip("/") + rest if rest else rewrite.value
    return (joined or "/") + mark + query
