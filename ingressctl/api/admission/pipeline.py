"""The full admission sequence: apply defaults, then validate."""

from collections.abc import Iterable, Mapping
from functools import partial
from itertools import islice

from ingressctl.api import limits
from ingressctl.api.admission import canary_fields, implementations, schema
from ingressctl.api.admission.defaulting import default
from ingressctl.api.admission.validation import validate
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.models.inferencegraphs import InferenceGraph
from ingressctl.api.kserve.models.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import NO_FEATURES, Feature, Features
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import Differs, FieldError, Operation
from ingressctl.api.switches import Switch

_PANIC = "panic: runtime error: index out of range [0] with length 0 [recovered]"


class Admitted(Record):
    """The result of admission. `stored` is persisted only if there are no refusals."""

    stored: Raw
    refusals: tuple[FieldError, ...]
    warnings: tuple[FieldError, ...] = ()
    """Problems that are reported but do not block the request."""
    warning_code: str = "IC6001"
    """The finding code of the warnings."""


def admit(
    new: Raw,
    *,
    old: Raw | None = None,
    operation: Operation,
    config: Mapping[str, str],
    differs: Differs,
    peers: Iterable[Raw] = (),
    lacking: Features = NO_FEATURES,
) -> Admitted:
    """Default and validate an object. See `default` and `validate` for the arguments.

    Raises configmaps.ConfigError if the configuration is invalid.
    """
    if new.get("kind") == "InferenceGraph" and operation != "delete":
        _, errors = schema.parse(InferenceGraph, new)
        if errors:
            return Admitted(new, errors)
    missing_now: tuple[FieldError, ...] = ()
    missing_later: tuple[FieldError, ...] = ()
    if new.get("kind") != "InferenceService" or operation == "delete":
        stored = new
    else:
        add_defaults = partial(default, config=config, differs=differs, lacking=lacking)
        if Feature.CANARY_MODEL_NAME in lacking and Feature.CANARY_FIELDS not in lacking:
            missing_now, missing_later = canary_fields.review(new, old, add_defaults)
            new = canary_fields.complete(new)
        if not differs(Switch.REPORT_MISSING_PREDICTOR) and _has_empty_predictor(new):
            reason = implementations.format_exactly_one_error("predictor")
            return Admitted(new, (FieldError(_PANIC, "spec.predictor", reason),))
        stored = add_defaults(new, old=old)
    errors = missing_now + validate(
        stored,
        old=old,
        operation=operation,
        config=config,
        differs=differs,
        peers=peers,
        lacking=lacking,
    )
    if missing_later and not errors:
        return Admitted(stored, (), missing_later, warning_code="IC7455")
    return Admitted(stored, errors, () if errors else _collect_warnings(stored, differs))


def _collect_warnings(stored: Raw, differs: Differs) -> tuple[FieldError, ...]:
    if stored.get("kind") != "InferenceGraph":
        return ()
    spec = inferencegraphs.parse_lenient(stored)
    if spec is None:
        return ()
    from ingressctl.api.admission import graphs  # noqa: PLC0415 - few inputs have a graph

    return tuple(islice(graphs.warnings(spec, differs=differs), limits.MAX_FINDINGS))


def _has_empty_predictor(new: Raw) -> bool:
    """Detect a predictor with no implementation, which makes KServe's defaulter panic."""
    service, _ = schema.parse(InferenceService, new)
    return service is not None and implementations.count(service.spec.predictor) == 0
