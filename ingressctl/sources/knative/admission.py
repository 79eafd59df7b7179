"""Predict the verdict of Knative's webhook on manifests. It is never served in a cluster.

A ConfigMap that is not in the snapshot may have any content, so it imposes no restrictions.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from ingressctl.api.admission import Admitted
from ingressctl.api.knative import autoscaler_config, network_config, serving_config
from ingressctl.api.knative.admission import defaulting, validation
from ingressctl.api.knative.admission.fields import MAX_INT32, WrongTypeError
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.knative.serving_config import ConfigKeyError, Features
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, annotations_of, controller_of, labels_of, uid_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.core.world import World

KINDS = tuple(("serving.knative.dev", kind) for kind in validation.KINDS)

_UNKNOWN_DEFAULTS = replace(
    serving_config.parse_defaults({}), max_timeout=MAX_INT32, max_concurrency=MAX_INT32
)
_UNKNOWN_AUTOSCALER = AutoscalerConfig(pod_autoscaler_class="", allow_zero_initial_scale=True)
_CONFIG_VALIDATORS: Mapping[str, Callable[[Mapping[str, str]], object]] = {
    serving_config.DEFAULTS: serving_config.parse_defaults,
    autoscaler_config.NAME: autoscaler_config.parse,
    "config-network": network_config.validate_network,
}


def admit(obj: Raw, *, old: Raw | None, world: World, settings: Settings) -> Admitted | None:
    """Default and validate a manifest. Return None if a ConfigMap is invalid."""
    if controller_of(obj) or _is_stored(obj, old):
        return Admitted(obj, ())
    try:
        config = _load_config(world, settings)
    except ConfigError:
        return None
    try:
        return _admit(obj if old is None else _keep_users(obj, old), old, config)
    except WrongTypeError as error:
        return Admitted(obj, (error.refusal,))


def check_config_maps(context: CheckContext) -> Iterator[Finding]:
    """Report the ConfigMaps that Knative's webhook would reject."""
    for name, validate in _CONFIG_VALIDATORS.items():
        data = _read_data(name, context.world, context.settings) or {}
        try:
            validate(data)
        except ConfigError as error:
            ref = Ref(*CONFIG_MAP, context.settings.knative_namespace, name)
            key = error.key if isinstance(error, ConfigKeyError) else _find_key(data, str(error))
            yield Finding.of(
                "IC1102",
                ref,
                path=f"data.{key}",
                text=str(error),
                key=key,
                name=name,
                namespace=ref.namespace,
            )


def _find_key(data: Mapping[str, str], message: str) -> str:
    """Return the longest key that a message mentions."""
    return max((key for key in data if key in message), key=len, default="")


def _admit(obj: Raw, old: Raw | None, config: validation.Config) -> Admitted:
    stored = defaulting.default(
        obj,
        old=old if old and uid_of(old) else None,  # a version from a file has no defaults yet
        defaults=config.defaults,
        features=config.features,
    )
    refusals = validation.validate(stored, old=old, config=config)
    if obj["kind"] == "Service" and "template" not in get_spec(obj):
        # Such a manifest describes only the routing of a Service that is defined elsewhere.
        return Admitted(obj, tuple(one for one in refusals if "spec.template" not in one.path))
    return Admitted(stored, refusals)


def _is_stored(obj: Raw, old: Raw | None) -> bool:
    """Return whether Knative has accepted this version, possibly under other settings."""
    is_unchanged = old is None or all(
        read(obj) == read(old) for read in (get_spec, labels_of, annotations_of)
    )
    return is_unchanged and bool(uid_of(obj) or obj.get("status"))


def _keep_users(obj: Raw, old: Raw) -> Raw:
    """Add the annotations that Knative maintains, which applying a manifest does not remove."""
    keys = (validation.CREATOR, validation.LAST_MODIFIER)
    users = {key: value for key, value in annotations_of(old).items() if key in keys}
    if not users:
        return obj
    return {**obj, "metadata": {**obj["metadata"], "annotations": {**users, **annotations_of(obj)}}}


def _load_config(world: World, settings: Settings) -> validation.Config:
    defaults = _read_data(serving_config.DEFAULTS, world, settings)
    autoscaler = _read_data(autoscaler_config.NAME, world, settings)
    return validation.Config(
        _UNKNOWN_DEFAULTS if defaults is None else serving_config.parse_defaults(defaults),
        Features(_read_data(serving_config.FEATURES, world, settings)),
        _UNKNOWN_AUTOSCALER if autoscaler is None else autoscaler_config.parse(autoscaler),
        settings.cluster_domain,
    )


def _read_data(name: str, world: World, settings: Settings) -> Mapping[str, str] | None:
    obj = world.get(Ref(*CONFIG_MAP, settings.knative_namespace, name))
    return None if obj is None else obj.get("data") or {}
