"""Merge a delegate VirtualService's routes into the route that refers to it.

Each match of the delegate must narrow a match of the root. Otherwise Istio drops the route.
"""

from collections.abc import Iterator

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.providers.istio import gateways

_STRING_MATCHES = ("uri", "scheme", "method", "authority")
_STRING_MATCH_MAPS = ("headers", "withoutHeaders", "queryParams")
_NOT_INHERITED = frozenset({"delegate", "route", "redirect"})


def expand(
    obj: Raw, reader: Reader, findings: dict[Finding, None]
) -> Iterator[tuple[str, Raw, Ref]]:
    """Yield each HTTP route's name, its body and the object that defines its destinations.

    A route keeps its `delegate` field only if the delegate is not in the snapshot.
    """
    ref = ref_of(obj)
    for name, route in _list_routes(obj):
        if not (target := route.get("delegate")):
            yield name, route, ref
            continue
        namespace = str(target.get("namespace") or ref.namespace)
        other = Ref(*VIRTUAL_SERVICE, namespace, str(target.get("name")))
        delegate = reader.get(other)
        problems = []
        if delegate is None:
            problems.append("it is not in the input")
            yield name, route, ref
        elif (delegate.get("spec") or {}).get("hosts"):
            problems.append("a delegate must not have hosts")
        elif not gateways.list_exports(delegate) & {"*", ref.namespace}:
            problems.append(f"its exportTo does not include {ref.namespace}")
        else:
            for leaf_name, leaf in _list_routes(delegate):
                if merged := _merge_route(route, leaf):
                    yield f"{name}>{namespace}/{other.name}.{leaf_name}", merged, other
                else:
                    problems.append(f"the match of its route {leaf_name} conflicts with the root's")
        for why in problems:
            findings[
                Finding.of(codes.DELEGATE_NOT_APPLIED, ref, rule=name, delegate=str(other), why=why)
            ] = None


def _list_routes(obj: Raw) -> Iterator[tuple[str, Raw]]:
    for index, route in enumerate((obj.get("spec") or {}).get("http") or ()):
        yield str(route.get("name") or f"http[{index}]"), _qualify_gateways(route, obj)


def _qualify_gateways(route: Raw, obj: Raw) -> Raw:
    """Qualify gateway names on both sides of a delegation, whose namespaces may differ."""
    if obj["spec"].get("hosts") and not route.get("delegate"):
        return route
    namespace = ref_of(obj).namespace
    matches = [
        {
            **match,
            "gateways": [
                gateways.qualify_name(name, namespace) for name in match.get("gateways") or ()
            ],
        }
        for match in route.get("match") or ()
    ]
    return {**route, "match": matches}


def _merge_route(root: Raw, leaf: Raw) -> Raw | None:
    matches: list[Raw] = []
    for match in leaf["match"] if root["match"] else ():
        merged = [
            _merge_match(item, match) for item in root["match"] if not _has_conflict(item, match)
        ]
        if not merged:
            return None
        matches += merged
    inherited = {key: value for key, value in root.items() if key not in _NOT_INHERITED}
    return {**inherited, **leaf, "match": matches or root["match"] or leaf["match"]}


def _merge_match(root: Raw, leaf: Raw) -> Raw:
    merged = {**root, **{key: value for key, value in leaf.items() if value}}
    for key in (*_STRING_MATCH_MAPS, "sourceLabels"):
        merged[key] = {**(root.get(key) or {}), **(leaf.get(key) or {})}
    return merged


def _has_conflict(root: Raw, leaf: Raw) -> bool:
    pairs = [(root.get(key), leaf.get(key)) for key in _STRING_MATCHES]
    for key in _STRING_MATCH_MAPS:
        pairs += [
            ((root.get(key) or {}).get(name), value)
            for name, value in (leaf.get(key) or {}).items()
        ]
    labels = root.get("sourceLabels") or {}
    return bool(
        not all(_is_narrowed(*pair) for pair in pairs)
        or bool(root.get("ignoreUriCase")) != bool(leaf.get("ignoreUriCase"))
        or (root.get("port") and leaf.get("port") and root["port"] != leaf["port"])
        or root.get("sourceNamespace") not in (None, "", leaf.get("sourceNamespace"))
        or any(
            labels.get(key, value) != value
            for key, value in (leaf.get("sourceLabels") or {}).items()
        )
        or (root["gateways"] and not set(leaf["gateways"]) <= set(root["gateways"]))
    )


def _is_narrowed(root: Raw | None, leaf: Raw | None) -> bool:
    if root is None or leaf is None:
        return True
    if root.get("exact"):
        return bool(leaf.get("exact") == root["exact"])
    value = str(leaf.get("prefix") or leaf.get("exact") or "")
    return bool(root.get("prefix")) and value.startswith(str(root["prefix"]))
