"""Find the tag that a request asks for, by host or by header."""

from collections.abc import Iterator
from typing import NamedTuple
from urllib.parse import urlsplit

from ingressctl.api.annotations import keys
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import DEFAULT_TAG_HEADER
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.table import Request
from ingressctl.plan.explain.model import Leaf


class TagSelector(Record):
    """A tag that a request asks for. `header` is "" if the host has the tag."""

    tag: str
    header: str = ""
    is_guess: bool = False
    """Whether the host is not known to have a tag's form, so that `tag` may be a misspelling."""
    component: str = ""
    """The component that the host names or that gets the header, or "" if that is unknown."""


class _UntaggedHost(NamedTuple):
    """A host to which a tag may be added. The other fields are those of `TagSelector`."""

    name: str
    component: str = ""
    is_guess: bool = False


def read_header(obj: Raw, request: Request) -> TagSelector | None:
    """Return the tag in the service's own tag header, or else in the default one."""
    for header in (annotations_of(obj).get(keys.TAG_HEADER), DEFAULT_TAG_HEADER):
        if header and (tag := request.header(header)):
            return TagSelector(tag, header)
    return None


def is_matched(selector: TagSelector, leaf: Leaf) -> bool:
    """Return whether a rule on the request's path was chosen because of the header."""
    rules = (hop.rule for hop in leaf.hops)
    headers = (header for rule in rules for match in rule.matches for header in match.match.headers)
    return any(header.name.lower() == selector.header.lower() for header in headers)


def read_host(obj: Raw, request: Request) -> TagSelector | None:
    """Return what the request's host adds to one of the service's own hosts.

    If the predictor is at ``iris-predictor-demo.example.com``, then the host
    ``blue-iris-predictor-demo.example.com`` asks for the tag ``blue``.
    """
    name = ref_of(obj).name
    requested = _find_dns_label(request.bare_host, name)
    for host in _iter_untagged_hosts(obj):
        untagged = _find_dns_label(host.name, name)
        if tag := _subtract_words(requested, untagged):
            return TagSelector(tag, is_guess=host.is_guess, component=host.component)
        if requested == untagged:
            break
    return None


def _iter_untagged_hosts(obj: Raw) -> Iterator[_UntaggedHost]:
    """Yield the hosts that may have been tagged, the known ones first."""
    ref, status = ref_of(obj), get_mapping(obj, "status")
    if ref.group_kind == KNATIVE_SERVICE:
        yield _UntaggedHost(_get_host(status) or ref.name)
        return
    for component in get_mapping(status, "components"):
        yield _UntaggedHost(_get_host(get_mapping(status, "components", component)), component)
    # Before a status has the predictor's URL, assume the default templates of both modes.
    yield _UntaggedHost(f"{ref.name}-predictor-{ref.namespace}", "predictor", is_guess=True)
    yield _UntaggedHost(f"{ref.name}-predictor", "predictor", is_guess=True)
    # Tags have no host of this form, but users expect one.
    yield _UntaggedHost(_get_host(status), is_guess=True)


def _get_host(status: Raw) -> str:
    return urlsplit(str(status.get("url") or "")).hostname or ""


def _find_dns_label(host: str, name: str) -> str:
    return next((label for label in host.split(".") if name in label), "")


def _subtract_words(label: str, untagged: str) -> str:
    """Return the words of a label that `untagged` lacks, or "" unless it has all the others."""
    words = label.split("-")
    # Tags usually come first, so a word that occurs twice is removed from the right.
    words.reverse()
    for word in untagged.split("-"):
        if word not in words:
            return ""
        words.remove(word)
    return "-".join(reversed(words))
