"""Find the service or graph that a request is meant for."""

import re
from typing import NamedTuple

from ingressctl.api.formats.messages.spelling import build_word_pattern
from ingressctl.api.kserve import inferencegraphs, inferenceservices, modes
from ingressctl.api.refs import Raw, Ref, controller_of, ref_of
from ingressctl.core.calls import backends
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Hop, Request
from ingressctl.plan.checks import knative_services
from ingressctl.plan.describe import owner_chain
from ingressctl.plan.explain.model import Leaf

_KINDS = (inferenceservices.KIND, inferencegraphs.KIND, KNATIVE_SERVICE)
_API_PATH = re.compile(r"/(?:v\d+|openai)(?:/.*)?$")
"""The model server's part of a path: ``/v2/models/a`` in ``/serving/demo/a/v2/models/a``."""


class _Likeness(NamedTuple):
    """The rank of an object that a URL names. The fields are in order of importance."""

    has_namespace: bool
    has_component: bool
    name_length: int


def find_named(request: Request, snapshot: Snapshot) -> Raw | None:
    """Return the object that the URL of an unrouted request names most closely.

    Templates can put a name anywhere in the host or the path, so the URL is searched for whole
    words. ``blue-iris-predictor-demo.example.com`` names demo/iris rather than demo/blue.
    """
    text = request.bare_host + _API_PATH.sub("", request.bare_path)
    candidates = [
        (likeness, obj)
        for kind in _KINDS
        for obj in snapshot.list(kind)
        if not controller_of(obj) and (likeness := _compare(text, ref_of(obj)))
    ]
    return max(candidates, key=lambda candidate: candidate[0])[1] if candidates else None


def is_named(ref: Ref, host: str) -> bool:
    """Return whether a host has both an object's name and its namespace."""
    likeness = _compare(host, ref)
    return likeness is not None and likeness.has_namespace


def get_api_path(request: Request) -> str:
    """Return the path without the prefix that a path template adds for the gateway."""
    found = _API_PATH.search(request.bare_path)
    return found[0] if found else "/"


def _compare(text: str, ref: Ref) -> _Likeness | None:
    """Return how closely the text names an object, or None if it does not."""
    name = find_word(ref.name, text)
    if name is None:
        return None
    before, after = text[: name.start()], text[name.end() :]
    has_namespace = find_word(ref.namespace, f"{before}.{after}") is not None
    # By itself, a name further right is probably part of the domain.
    if not has_namespace and "." in before:
        return None
    has_component = after.startswith(
        tuple(f"-{component}" for component in inferenceservices.COMPONENTS)
    )
    return _Likeness(has_namespace, has_component, len(ref.name))


def find_word(word: str, text: str) -> re.Match[str] | None:
    """Find a name in a URL, unless it is only a part of a longer word."""
    if word not in text:  # saves compiling a pattern for each object of a large cluster
        return None
    return re.search(build_word_pattern(word), text)


def find_reached(leaf: Leaf, snapshot: Snapshot) -> Raw | None:
    """Return the service or graph that owns the backend at the end of a path."""
    if (target := leaf.service) is None:
        return None
    backend = knative_services.find_revision_owner(target.ref, snapshot)
    backend = backend or snapshot.get(target.ref)
    if backend is None:  # the input may have routes without workloads
        route = leaf.attempts[-1].answer
        backend = snapshot.get(route.rule.source) if isinstance(route, Hop) else None
    owner = owner_chain.find_root(backend, snapshot) if backend else None
    return owner if owner and ref_of(owner).group_kind in _KINDS else None


def find_component(leaf: Leaf, service: Ref, snapshot: Snapshot) -> str:
    """Return the component of an InferenceService at the end of a path, or "" if it is unknown."""
    if (target := leaf.service) is None:
        return ""
    obj = snapshot.get(service)
    found = backends.identify_own(obj, target.name) if obj else None
    return found.component if found else ""


def is_standard(obj: Raw) -> bool:
    """Return whether a reconciled service or graph is in Standard mode."""
    return modes.read_recorded(obj.get("status")) == "Standard"
