"""Read one key of KServe's ConfigMap, inferenceservice-config, without parsing it."""

import json
from functools import cache

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.snapshot import Reader


def read(reader: Reader, key: str) -> str | None:
    """Return a key's value, or KServe's default if the whole ConfigMap is missing."""
    namespace = reader.settings.config_namespace
    text = reader.config(namespace, configmaps.NAME, key)
    if text is None and not reader.exists(Ref(*CONFIG_MAP, namespace, configmaps.NAME)):
        return _get_default(key)
    return text


@cache
def _get_default(key: str) -> str | None:
    values = configmaps.KSERVE_DEFAULTS.get(key)
    return None if values is None else json.dumps(values)
