"""Default and validate Knative's kinds in a cluster where ingressctl replaces Knative Serving.

Unlike in the offline prediction (`offline`), a missing ConfigMap means Knative's defaults.
"""

from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from functools import partial

from ingressctl.api.admission import Admitted, FieldError
from ingressctl.api.knative import autoscaler_config, autoscaling_admission, serving_config
from ingressctl.api.knative.admission import (
    defaulting,
    later_rules,
    networking,
    users,
    validation,
    warnings,
)
from ingressctl.api.knative.admission.fields import Node, WrongTypeError
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import Record
from ingressctl.api.refs import Kind, Raw, controller_of, ref_of
from ingressctl.api.refusals import take_errors
from ingressctl.core.kinds import Resource
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.interface import Admit
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.admission import offline
from ingressctl.sources.knative.checks import config_maps

_Review = Callable[[Raw, Raw | None, validation.Config], Admitted]
"""Defaults and validates an object, given the old one. Raises WrongTypeError."""


class ServingWebhook(Record, kw_only=True):
    """Pure functions that take the place of Knative's webhook."""

    resources: tuple[Resource, ...]
    admission: Mapping[Kind, Admit]
    record_user: Callable[[Raw, Raw | None, str, Reader], Raw]
    """Given the defaulted object and the old one, adds the requesting user's name."""
    check_config_map: Callable[[Raw], Iterable[Finding]]
    """Checks a ConfigMap in Knative's namespace."""


def _review_public(obj: Raw, old: Raw | None, config: validation.Config) -> Admitted:
    if old is not None and users.is_tracked(obj):
        obj = users.carry_over(obj, old)
    obj = validation.restore_template(obj, old, config)
    stored = defaulting.default(obj, old=old, defaults=config.defaults, features=config.features)
    refusals = validation.validate(stored, old=old, config=config)
    if controller_of(obj):
        return Admitted(stored, refusals)  # no user would see a warning
    # These are only warnings, so that an object that an earlier release admitted stays editable.
    later = (violation.to_warning() for violation in later_rules.find(stored, config.features))
    insecure = warnings.find_insecure_defaults(stored, config.features)
    return Admitted(stored, refusals, (*warnings.find_mistakes(stored), *later, *insecure))


def _review_pod_autoscaler(obj: Raw, _: Raw | None, config: validation.Config) -> Admitted:
    stored = autoscaling_admission.default_pod_autoscaler(obj, config.autoscaler)
    refusals = autoscaling_admission.validate_pod_autoscaler(
        Node(dict(stored)), config.autoscaler, config.defaults
    )
    return Admitted(stored, take_errors(refusals))


def _review_metric(obj: Raw, _: Raw | None, config: validation.Config) -> Admitted:
    refusals = autoscaling_admission.validate_metric(Node(dict(obj)), config.autoscaler)
    return Admitted(obj, take_errors(refusals))


def _review_ingress(obj: Raw, *_: object) -> Admitted:
    return Admitted(obj, take_errors(networking.validate_ingress(Node(dict(obj)))))


def _review_serverless_service(obj: Raw, *_: object) -> Admitted:
    return Admitted(obj, take_errors(networking.validate_serverless_service(Node(dict(obj)))))


def _admit(
    review: _Review, obj: Raw, *, old: Raw | None, snapshot: Snapshot, settings: Settings
) -> Admitted:
    """Default and validate an object with Knative's configuration.

    While a ConfigMap is invalid, apply the rules that do not need it, and store no defaults.
    """
    config, problems = _load_config(snapshot, settings)
    try:
        result = review(obj, old, config)
    except WrongTypeError as error:
        return Admitted(obj, (error.refusal,))
    stored = obj if problems else result.stored
    return Admitted(stored, result.refusals, (*problems, *result.warnings), warnings.CODE)


def _record_user(obj: Raw, old: Raw | None, user: str, reader: Reader) -> Raw:
    """Name the user who creates an object or changes its spec."""
    if not user or ref_of(obj).group != resources.KSERVICE.group or not users.is_tracked(obj):
        return obj
    if old is None:
        return users.record(obj, user, is_create=True)
    obj, (config, _) = users.carry_over(obj, old), _load_config(reader.snapshot, reader.settings)
    with suppress(WrongTypeError):  # the update repairs a malformed spec, or will be refused
        if not validation.is_spec_changed(obj, old, config):
            return obj
    return users.record(obj, user, is_create=False)


def _load_config(
    snapshot: Snapshot, settings: Settings
) -> tuple[validation.Config, list[FieldError]]:
    """Return the configuration, and a warning for each ConfigMap that had to be ignored."""
    read = partial(config_maps.read_data, snapshot=snapshot, settings=settings)
    defaults, autoscaler = offline.UNKNOWN_DEFAULTS, offline.UNKNOWN_AUTOSCALER
    problems = []
    try:
        defaults = serving_config.parse_defaults(read(serving_config.DEFAULTS) or {})
    except ConfigError as error:
        problems.append(_report_ignored(serving_config.DEFAULTS, error, settings))
    try:
        autoscaler = autoscaler_config.parse(read(autoscaler_config.NAME))
    except ConfigError as error:
        problems.append(_report_ignored(autoscaler_config.NAME, error, settings))
    features = serving_config.Features(read(serving_config.FEATURES) or {})
    return validation.Config(defaults, features, autoscaler, settings.cluster_domain), problems


def _report_ignored(name: str, error: ConfigError, settings: Settings) -> FieldError:
    message = f"only partly validated, because {name} is invalid: {error}"
    return FieldError(message, "", f"fix ConfigMap {settings.knative_namespace}/{name}")


_REVIEWS: Mapping[Resource, _Review] = {
    resources.KSERVICE: _review_public,
    resources.CONFIGURATION: _review_public,
    resources.REVISION: _review_public,
    resources.ROUTE: _review_public,
    resources.DOMAIN_MAPPING: _review_public,
    resources.POD_AUTOSCALER: _review_pod_autoscaler,
    resources.METRIC: _review_metric,
    resources.KINGRESS: _review_ingress,
    resources.SERVERLESS_SERVICE: _review_serverless_service,
}

WEBHOOK = ServingWebhook(
    resources=tuple(_REVIEWS),
    admission={item.identity: partial(_admit, review) for item, review in _REVIEWS.items()},
    record_user=_record_user,
    check_config_map=config_maps.check,
)
