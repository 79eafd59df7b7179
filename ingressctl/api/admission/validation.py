"""The entry point for validation, dispatching by kind.

Rules run in KServe's order, but all errors are returned instead of only the first. Schema errors
come first and suppress the other rules. Invalid input never raises.
"""

import functools
import itertools
from collections.abc import Callable, Iterable, Iterator, Mapping

from ingressctl.api.admission import runtimes, schema, services, updates
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.models import servingruntimes
from ingressctl.api.kserve.models.inferencegraphs import InferenceGraph
from ingressctl.api.kserve.models.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import NO_FEATURES, Features
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import Differs, FieldError, Operation, take_errors
from ingressctl.api.switches import Switch

RUNTIME_KINDS = frozenset({"ServingRuntime", "ClusterServingRuntime"})


def validate(
    new: Raw,
    *,
    old: Raw | None = None,
    operation: Operation,
    config: Mapping[str, str],
    differs: Differs,
    peers: Iterable[Raw] = (),
    lacking: Features = NO_FEATURES,
    is_stored: bool = False,
) -> tuple[FieldError, ...]:
    """Return the reasons to reject `new`. Kinds without rules are always accepted.

    `old` is the stored object on update, and `config` is the data of inferenceservice-config.
    `peers` holds the existing runtimes or InferenceGraphs in any order, and is only read when a
    rule needs it. `lacking` are the features that the release of KServe does not have.
    `is_stored` skips the rules that a running InferenceService may predate.
    """
    if operation == "delete":
        return ()
    kind = new.get("kind")
    if kind == "InferenceService":
        check = functools.partial(
            services.validate, config=config, differs=differs, lacking=lacking, is_stored=is_stored
        )
        return _validate_service(new, old, check, peers, lacking)
    if kind == "InferenceGraph":
        return _validate_graph(new, old, operation, config, differs, peers)
    if isinstance(kind, str) and kind in RUNTIME_KINDS:
        stored = peers if old is None else (*peers, old)
        return _validate_runtime(new, kind, differs, stored, lacking)
    return ()


def _validate_service(
    new: Raw,
    old: Raw | None,
    check: Callable[..., Iterable[FieldError]],
    peers: Iterable[Raw],
    lacking: Features,
) -> tuple[FieldError, ...]:
    if old is not None and _is_terminating(new):
        return ()
    service, errors = schema.parse(InferenceService, new)
    if service is None:
        return errors
    stored = schema.parse(InferenceService, old)[0] if old is not None else None
    if stored is None:
        return take_errors(check(service, peers=peers))
    peers, old_peers = itertools.tee(peers)
    found = _drop_preexisting(check(service, peers=peers), check(stored, peers=old_peers))
    return take_errors((*updates.validate(service, stored, lacking), *found))


def _is_terminating(obj: Raw) -> bool:
    """Detect a terminating object, whose finalizers must be removable even if it is invalid."""
    return get_mapping(obj, "metadata").get("deletionTimestamp") is not None


def _drop_preexisting(
    current: Iterable[FieldError], previous: Iterable[FieldError]
) -> Iterator[FieldError]:
    """Drop errors from stricter-than-KServe rules that the stored object already had.

    An object that KServe admitted must remain updatable.
    """
    refused = tuple(current)
    if not any(refusal.difference for refusal in refused):
        yield from refused
        return
    known = set(previous)
    yield from (refusal for refusal in refused if not refusal.difference or refusal not in known)


def _validate_runtime(
    new: Raw, kind: str, differs: Differs, peers: Iterable[Raw], lacking: Features
) -> tuple[FieldError, ...]:
    runtime, errors = schema.parse(servingruntimes.ServingRuntime, new)
    if runtime is None:
        return errors
    return take_errors(
        runtimes.validate(runtime, kind=kind, differs=differs, peers=peers, lacking=lacking)
    )


def _validate_graph(
    new: Raw,
    old: Raw | None,
    operation: Operation,
    config: Mapping[str, str],
    differs: Differs,
    peers: Iterable[Raw],
) -> tuple[FieldError, ...]:
    from ingressctl.api.admission import graphs  # noqa: PLC0415 - few inputs have a graph

    if operation == "update" and _is_terminating(new):
        return ()
    _, errors = schema.parse(InferenceGraph, new)
    if errors and (
        differs(Switch.GRAPH_VALIDATE_ENUMS)
        or any(not item.path.startswith("spec") for item in errors)
    ):
        return errors  # KServe's minimal CRD leaves only the spec unvalidated
    spec = inferencegraphs.parse_lenient(new)
    if spec is None:
        return errors
    stored = None if old is None else inferencegraphs.parse_lenient(old)
    check = functools.partial(graphs.validate_object, config=config, differs=differs)
    if old is None or stored is None:
        return take_errors(check(new, spec, peers=peers))
    peers, old_peers = itertools.tee(peers)
    previous = check(old, stored, peers=old_peers)
    return take_errors(_drop_preexisting(check(new, spec, peers=peers), previous))
