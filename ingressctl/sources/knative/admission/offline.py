"""Predict the verdict of Knative's webhook on manifests. See `webhook` for clusters.

A ConfigMap that is not in the snapshot may have any content, so it imposes no restrictions.

These objects are never validated:

- An unchanged object that has a UID or a status, because it comes from a cluster.
- Objects that a controller owns.
- A Service without `spec.template`, which is taken to describe only its routing.
- Updates to Configurations, Revisions and Routes in a cluster, without `--knative-serving`.
"""

from collections.abc import Iterator

from ingressctl.api.admission import Admitted
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import autoscaler_config, releases, serving_config
from ingressctl.api.knative.admission import defaulting, later_rules, users, validation, warnings
from ingressctl.api.knative.admission.fields import MAX_INT32, UNKNOWN_FIELD_REMEDY, WrongTypeError
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.knative.releases import Version
from ingressctl.api.knative.serving_config import Features
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, controller_of, labels_of, uid_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.sources.knative.checks import config_maps, examples
from ingressctl.sources.knative.common import running_release

KINDS = tuple(("serving.knative.dev", kind) for kind in validation.KINDS)

UNKNOWN_DEFAULTS = replace(
    serving_config.parse_defaults({}), max_timeout=MAX_INT32, max_concurrency=MAX_INT32
)
UNKNOWN_AUTOSCALER = AutoscalerConfig(pod_autoscaler_class="", allow_zero_initial_scale=True)


def admit(obj: Raw, *, old: Raw | None, snapshot: Snapshot, settings: Settings) -> Admitted | None:
    """Default and validate a manifest. Return None if a ConfigMap is invalid."""
    if controller_of(obj) or _is_stored(obj, old):
        return Admitted(obj, ())
    version = running_release.find(snapshot, settings)
    try:
        config = _load_config(snapshot, settings, version)
    except ConfigError:
        return None
    try:
        return _admit(obj if old is None else users.carry_over(obj, old), old, config, version)
    except WrongTypeError as error:
        return Admitted(obj, (error.refusal,))


def check_config_maps(context: CheckContext) -> Iterator[Finding]:
    """Report the ConfigMaps that Knative's webhook would reject, and ineffective keys."""
    for name in config_maps.NAMES:
        if obj := config_maps.find(name, context.snapshot, context.settings):
            yield from config_maps.check(obj)
    yield from examples.check(context)
    yield from config_maps.check_later_flags(context.snapshot, context.settings)
    if context.settings.replaces_serving:
        yield from config_maps.check_unimplemented(context.snapshot, context.settings)


def check_default_limits(context: CheckContext) -> Iterator[Finding]:
    """Report the values that need a higher limit, if config-defaults is not in the input."""
    if config_maps.find(serving_config.DEFAULTS, context.snapshot, context.settings):
        return
    for kind in KINDS:
        for ref, obj in context.list_objects(kind):
            is_admitted = uid_of(obj) and ref not in context.settings.fresh
            if not (is_admitted or controller_of(obj)):
                yield from _check_limits(ref, get_mapping(obj, "spec", "template", "spec"))


def _check_limits(ref: Ref, spec: Raw) -> Iterator[Finding]:
    defaults = serving_config.parse_defaults({})
    for field, key, limit in (
        ("timeoutSeconds", serving_config.MAX_TIMEOUT, defaults.max_timeout),
        ("containerConcurrency", "container-concurrency-max-limit", defaults.max_concurrency),
    ):
        value = spec.get(field)
        if isinstance(value, int) and value > limit:
            finding = Finding.of(
                warnings.CODE,
                ref,
                path=f"spec.template.spec.{field}",
                text=f"Knative rejects {value} unless {key} is raised from its default of {limit}",
                remedy=f"add {serving_config.DEFAULTS} to the input, or lower the value",
            )
            yield replace(finding, is_minor=True)


def _admit(
    obj: Raw, old: Raw | None, config: validation.Config, version: Version | None
) -> Admitted:
    defaulted = old if old and uid_of(old) else None  # a version from a file has no defaults yet
    stored = defaulting.default(
        validation.restore_template(obj, defaulted, config),
        old=defaulted,
        defaults=config.defaults,
        features=config.features,
    )
    refusals = validation.validate(stored, old=old, config=config)
    has_template = any("template" in get_spec(version) for version in (obj, old or {}))
    if obj["kind"] == "Service" and not has_template:
        # Such a manifest describes only the routing of a Service that is defined elsewhere.
        return Admitted(
            obj, tuple(refusal for refusal in refusals if "spec.template" not in refusal.path)
        )
    mistakes = [
        *warnings.find_mistakes(stored),
        *warnings.find_unmet_requests(stored, config.autoscaler),
    ]
    if config.autoscaler is UNKNOWN_AUTOSCALER and not refusals:
        mistakes += warnings.find_default_violations(stored)
    if version and version[:2] > releases.NEWEST[:2]:
        # An unknown release may allow more fields.
        mistakes += (item for item in refusals if item.remedy == UNKNOWN_FIELD_REMEDY)
        refusals = tuple(item for item in refusals if item.remedy != UNKNOWN_FIELD_REMEDY)
    for violation in later_rules.find(stored, config.features):
        if violation.is_refused_by(version):
            refusals += (violation.refusal,)
        else:
            mistakes.append(violation.to_warning())
    return Admitted(stored, refusals, tuple(mistakes), warnings.CODE)


def _is_stored(obj: Raw, old: Raw | None) -> bool:
    """Return whether Knative has accepted this version, possibly under other settings."""
    is_unchanged = old is None or all(
        read(obj) == read(old) for read in (get_spec, labels_of, annotations_of)
    )
    return is_unchanged and bool(uid_of(obj) or obj.get("status"))


def _load_config(
    snapshot: Snapshot, settings: Settings, version: Version | None
) -> validation.Config:
    features = config_maps.read_data(serving_config.FEATURES, snapshot, settings)
    defaults = config_maps.read_data(serving_config.DEFAULTS, snapshot, settings)
    autoscaler = config_maps.read_data(autoscaler_config.NAME, snapshot, settings)
    return validation.Config(
        UNKNOWN_DEFAULTS if defaults is None else serving_config.parse_defaults(defaults),
        Features(features and running_release.drop_later_flags(features, version)),
        UNKNOWN_AUTOSCALER if autoscaler is None else autoscaler_config.parse(autoscaler),
        settings.cluster_domain,
    )
