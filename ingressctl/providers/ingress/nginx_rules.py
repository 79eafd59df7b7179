"""Build the table rules that ingress-nginx makes of Ingress paths.

One path with use-regex or rewrite-target turns all paths of its host into case-insensitive regular
expressions, which are anchored only at the start and tried longest first.

A canary Ingress has no rules of its own. It attaches to the backend of the main Ingress with the
same host and path, so it also takes its share of every other path that leads to that backend.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ingressctl.api.formats.regexes import re2
from ingressctl.api.records import replace
from ingressctl.core.model import (
    ACME_PATH,
    Filter,
    HeaderMatch,
    Match,
    PathMatch,
    Redirect,
    RewriteHost,
    RewritePath,
    WeightedBackend,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.table import TableMatch, TableRule
from ingressctl.finding_codes import codes
from ingressctl.providers.ingress import paths
from ingressctl.providers.ingress.nginx_annotations import PREFIX, Annotations
from ingressctl.providers.ingress.paths import IngressPath

Canaries = Mapping[tuple[WeightedBackend, ...], IngressPath]
"""The canary of each main backend. ingress-nginx uses only the oldest."""

_HOST_WIDE = frozenset({"app-root", "server-snippet", "ssl-passthrough"})
"""The unread annotations that also affect the requests which match no path of their Ingress."""
_PLAIN_HTTP = HeaderMatch("x-forwarded-proto", "exact", "http")
_TO_HTTPS = (Redirect("https", status=308),)
_STRICT_PATH = re.compile(r"/[A-Za-z0-9._/-]*")
_CAPTURE = re.compile(r"\$([1-9])|\\")
_GROUP = re.compile(r"\\.|\[(?:\\.|[^\]])*\]|(\((?!\?(?!P?<\w)))")


def build_host_rules(host_paths: Sequence[IngressPath], canaries: Canaries) -> Iterator[TableRule]:
    """Yield the rules of a host's main Ingresses, in the order in which they are tried."""
    for path in {path.source: path for path in host_paths}.values():
        if path.nginx and (names := sorted(_HOST_WIDE.intersection(path.nginx.unread))):
            yield paths.build_undecided_rule(path, TableMatch(Match()), describe_unread(names))
    has_regex = any(map(_needs_regex, host_paths))
    ordered = paths.sort_paths(host_paths)
    if has_regex:
        ordered.sort(
            key=lambda entry: (not entry.is_default, len(entry.path), entry.path), reverse=True
        )
    for path in ordered:
        for rule in _build_path_rules(path, canaries.get(path.splits), has_regex=has_regex):
            yield _add_guard(rule, path) if path.protections else rule


def _build_path_rules(
    path: IngressPath, canary: IngressPath | None, *, has_regex: bool
) -> Iterator[TableRule]:
    if path.nginx is None and canary is None and not has_regex:
        yield from paths.build_rules(path)
    elif has_regex and re2.find_error(path.path):  # NGINX uses PCRE, which has more syntax
        reason = f"has the pattern {path.path}, which is not evaluated"
        yield paths.build_undecided_rule(path, paths.match_literal_start(path.path), reason)
    else:
        rule = _build_rule(path, has_regex=has_regex)
        yield from _build_undecided_rules(path, rule.matches[0])
        yield from _split_with_canary(rule, canary) if canary else (rule,)


def _add_guard(rule: TableRule, path: IngressPath) -> TableRule:
    """Mark a rule as protected by its Ingress's annotations.

    The annotations of ingress-nginx need no note, because each has a finding of its own.
    """
    note = "" if path.nginx else f"the access control of {', '.join(path.protections)}"
    return replace(rule, guard=path.source, note=rule.note or note)


def redirect_to_https(
    rules: Sequence[TableRule], host_paths: Sequence[IngressPath]
) -> tuple[TableRule, ...]:
    """Return the rules for plain HTTP to a TLS host, for which ssl-redirect is on by default."""
    exempt = {
        path.source for path in host_paths if not path.nginx or path.nginx.is_off("ssl-redirect")
    }
    return tuple(
        rule
        if rule.source in exempt or rule.matches[0].undecided or _is_acme_solver(rule)
        else TableRule(rule.source, f"{rule.name} (ssl-redirect)", rule.matches, (), _TO_HTTPS)
        for rule in rules
    )


def _is_acme_solver(rule: TableRule) -> bool:
    path = rule.matches[0].match.path
    return path is not None and path.value.startswith(ACME_PATH)


def check_paths(ingress_paths: Iterable[IngressPath]) -> Iterator[Finding]:
    """Report the paths that the webhook refuses, unless strict-validate-path-type is off."""
    for path in ingress_paths:
        if path.path_type in ("Exact", "Prefix") and not _STRICT_PATH.fullmatch(path.path):
            yield Finding.of(
                codes.NGINX_REFUSES_PATH, path.source, value=path.path, type=path.path_type
            )


def describe_unread(names: Sequence[str]) -> str:
    """Return why a rule with these annotations has an unknown result."""
    verb = "are" if names[1:] else "is"
    return f"has {', '.join(PREFIX + name for name in names)}, which {verb} not evaluated"


def _needs_regex(path: IngressPath) -> bool:
    if path.nginx is None or path.is_default:
        return False
    return path.nginx.is_on("use-regex") or path.nginx.get("rewrite-target") not in ("", path.path)


def _build_rule(path: IngressPath, *, has_regex: bool) -> TableRule:
    match = path.match
    if has_regex and paths.is_pattern(path.path):
        match = TableMatch(Match(PathMatch("regex", f"(?i)(?:{path.path}).*")))
    elif not path.is_default and (has_regex or path.path_type == "ImplementationSpecific"):
        match = TableMatch(Match(PathMatch("prefix", path.path)), "character", has_regex)
    if path.nginx is None:
        return TableRule(path.source, path.name, (match,), path.splits)
    seconds = path.nginx.get_number("proxy-read-timeout")
    return TableRule(
        path.source,
        path.name,
        (match,),
        tuple(replace(split, protocol=path.nginx.protocol) for split in path.splits),
        tuple(_build_filters(path.path, path.nginx)),
        start_timeout=f"{seconds}s" if seconds else "",
    )


def _build_filters(path: str, annotations: Annotations) -> Iterator[Filter]:
    if host := annotations.get_literal("upstream-vhost"):
        yield RewriteHost(host)
    target = annotations.get_literal("rewrite-target")
    if target in ("", path):
        return
    groups = sum(map(bool, _GROUP.findall(path)))

    def translate(found: re.Match[str]) -> str:
        """Convert a capture group reference, which is empty if the path lacks that group."""
        return r"\\" if not found[1] else rf"\{found[1]}" if int(found[1]) <= groups else ""

    yield RewritePath("regex", _CAPTURE.sub(translate, target), f"(?i)^(?:{path}).*")


def _build_undecided_rules(path: IngressPath, match: TableMatch) -> Iterator[TableRule]:
    if path.nginx is None:
        return
    if names := path.nginx.list_undecided(is_https=True):
        yield paths.build_undecided_rule(path, match, describe_unread(names))
    elif names := path.nginx.list_undecided(is_https=False):
        plain = _add_header(match, _PLAIN_HTTP)
        yield paths.build_undecided_rule(path, plain, describe_unread(names))


def _split_with_canary(main: TableRule, canary: IngressPath) -> Iterator[TableRule]:
    """Yield the rules by header, by cookie and by weight. The main rule's settings apply to all."""
    assert canary.nginx is not None
    stable = main.splits[0]
    other = replace(canary.splits[0], role="canary", protocol=stable.protocol)
    for label, header, is_selected in _list_canary_conditions(canary.nginx):
        yield replace(
            main,
            source=canary.source,
            name=f"{canary.name} ({label})",
            matches=(_add_header(main.matches[0], header),),
            splits=(other if is_selected else stable,),
        )
    total = max(canary.nginx.get_number("canary-weight-total"), 100)
    weight = min(canary.nginx.get_number("canary-weight"), total)
    splits = (replace(stable, weight=total - weight), replace(other, weight=weight))
    yield replace(main, splits=splits)


def _list_canary_conditions(annotations: Annotations) -> Iterator[tuple[str, HeaderMatch, bool]]:
    """Yield a label, a condition, and whether it selects the canary or rules it out."""
    keywords = (("always", True), ("never", False))
    if name := annotations.get("canary-by-header").lower():
        if value := annotations.get("canary-by-header-value"):
            yield "canary by header", HeaderMatch(name, "exact", value), True
        elif pattern := annotations.get("canary-by-header-pattern"):
            yield "canary by header", HeaderMatch(name, "regex", f".*(?:{pattern}).*"), True
        else:
            for word, is_selected in keywords:
                yield f"header {word}", HeaderMatch(name, "exact", word), is_selected
    if cookie := annotations.get("canary-by-cookie"):
        for word, is_selected in keywords:
            pattern = f"(.*; *)?{re.escape(cookie)}={word}(;.*)?"
            yield f"cookie {word}", HeaderMatch("cookie", "regex", pattern), is_selected


def _add_header(match: TableMatch, header: HeaderMatch) -> TableMatch:
    return replace(match, match=replace(match.match, headers=(header,)))
