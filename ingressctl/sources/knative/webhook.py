"""Default and validate Knative's kinds in a cluster where ingressctl replaces Knative Serving.

Unlike in the offline prediction (`admission`), a missing ConfigMap means Knative's defaults.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial

from ingressctl.api.admission import Admitted, Refusal
from ingressctl.api.knative import autoscaler_config, serving_config
from ingressctl.api.knative.admission import defaulting, networking, users, validation, warnings
from ingressctl.api.knative.admission.fields import Node, WrongTypeError
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Raw, controller_of, ref_of
from ingressctl.core.serving import resources
from ingressctl.core.settings import Settings
from ingressctl.core.source.serving_webhook import ServingWebhook
from ingressctl.core.world import Reads, World
from ingressctl.sources.knative import admission, config_maps


def admit(obj: Raw, *, old: Raw | None, world: World, settings: Settings) -> Admitted:
    """Default and validate a Service, Configuration, Revision, Route or DomainMapping.

    While a ConfigMap is invalid, the rules that do not depend on it still apply, and the object is
    stored without defaults.
    """
    config, problems = _load_config(world, settings)
    if old is not None and users.is_tracked(obj):
        obj = users.carry_over(obj, old)
    try:
        obj = validation.restore_template(obj, old, config)
        stored = defaulting.default(
            obj, old=old, defaults=config.defaults, features=config.features
        )
        refusals = validation.validate(stored, old=old, config=config)
        advice = () if controller_of(obj) else tuple(warnings.find(stored, config.features))
    except WrongTypeError as error:
        return Admitted(obj, (error.refusal,))
    return Admitted(obj if problems else stored, refusals, (*problems, *advice))


def record_user(obj: Raw, old: Raw | None, user: str, reads: Reads) -> Raw:
    """Name the user who creates an object or changes its spec."""
    if not user or ref_of(obj).group != resources.KSERVICE.group or not users.is_tracked(obj):
        return obj
    config, _ = _load_config(reads.world, reads.settings)
    try:
        if old is not None and not validation.is_spec_changed(obj, old, config):
            return obj
    except WrongTypeError:
        pass  # one version is malformed, so the spec has changed or is about to be refused
    return users.record(obj, user, is_create=old is None)


def _validate_only(
    validate: Callable[[Node], Iterable[Refusal]],
    obj: Raw,
    *,
    old: Raw | None,
    world: World,
    settings: Settings,
) -> Admitted:
    try:
        return Admitted(obj, tuple(validate(Node(dict(obj)))))
    except WrongTypeError as error:
        return Admitted(obj, (error.refusal,))


def _load_config(world: World, settings: Settings) -> tuple[validation.Config, list[Refusal]]:
    """Return the configuration, and a warning for each ConfigMap that had to be ignored."""
    read = partial(config_maps.read_data, world=world, settings=settings)
    defaults, autoscaler = admission.UNKNOWN_DEFAULTS, admission.UNKNOWN_AUTOSCALER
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


def _report_ignored(name: str, error: ConfigError, settings: Settings) -> Refusal:
    message = f"only partly validated, because {name} is invalid: {error}"
    return Refusal(message, "", f"fix ConfigMap {settings.knative_namespace}/{name}")


WEBHOOK = ServingWebhook(
    admission={
        resources.KSERVICE: admit,
        resources.CONFIGURATION: admit,
        resources.REVISION: admit,
        resources.ROUTE: admit,
        resources.DOMAIN_MAPPING: admit,
        resources.KINGRESS: partial(_validate_only, networking.validate_ingress),
        resources.SERVERLESS_SERVICE: partial(
            _validate_only, networking.validate_serverless_service
        ),
    },
    record_user=record_user,
    check_config_map=config_maps.check,
    warning_code="IC1920",
)
