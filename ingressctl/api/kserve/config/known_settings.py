"""Reduce inferenceservice-config to what one release of KServe reads, and find what it rejects."""

import json
from collections.abc import Iterable, Mapping
from functools import lru_cache

from ingressctl.api.kserve import modes, releases, upstream
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.releases import Feature, Features, Release


def list_ingress_extensions(fields: Iterable[str]) -> list[str]:
    """Return those fields of the `ingress` key that ingressctl adds to KServe's."""
    return sorted(set(fields) - upstream.load_settings(releases.NEWEST).config["ingress"])


@lru_cache(maxsize=64)
def select_ingress_keys(text: str, release: Release) -> str:
    """Return the `ingress` key with only the fields that a release reads. Raises ConfigError."""
    declared = upstream.load_settings(release)
    values = configmaps.decode(text, key="ingress")
    return json.dumps(
        {name: values[name] for name in values if declared.has_field("ingress", name)}
    )


def find_errors(data: Mapping[str, str | None], lacking: Features) -> dict[str, str]:
    """Return the messages, by key, for settings that only later releases accept.

    Raises ConfigError.
    """
    errors = {}
    if Feature.NEW_MODE_NAMES in lacking:
        deploy = configmaps.decode(data.get("deploy") or "{}", key="deploy")
        mode = configmaps.fold_keys(configmaps.DeployConfig, deploy).get("defaultDeploymentMode")
        if old := modes.OLD_BY_NEW.get(str(mode)):
            since = Feature.NEW_MODE_NAMES.since
            errors["deploy"] = f"the deployment mode {mode} needs KServe {since}; use {old}"
    if Feature.OPTIONAL_INGRESS_SERVICE in lacking and (text := data.get("ingress")):
        ingress = configmaps.decode(text, key="ingress")
        is_assumed = ingress == configmaps.KSERVE_DEFAULTS["ingress"]
        if not (is_assumed or ingress.get("ingressService")):
            since = Feature.OPTIONAL_INGRESS_SERVICE.since
            errors["ingress"] = f"ingressService is required before KServe {since}"
    return errors
