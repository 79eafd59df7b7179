"""Read the defaults that Istio's meshConfig gives to routes.

Only commands read it. The controller has no permission for Istio's ConfigMaps.
"""

import yaml

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.snapshot import Reader

NAMESPACE = "istio-system"
DEFAULT_RETRIES = 2


def read_retries(reader: Reader) -> int:
    """Return the retries of a route that sets none. Of several revisions, the highest counts."""
    if reader.snapshot.is_live:
        return DEFAULT_RETRIES
    return reader.derived("mesh retries", _find_highest_retries)


def _find_highest_retries(reader: Reader) -> int:
    texts = (
        get_text(obj, "data", "mesh")
        for obj in reader.list(CONFIG_MAP, NAMESPACE)
        if ref_of(obj).name.partition("-")[0] == "istio"
    )
    return max(map(_parse_retries, filter(None, texts)), default=DEFAULT_RETRIES)


def _parse_retries(text: str) -> int:
    try:
        policy = get_mapping(yaml.safe_load(text)).get("defaultHttpRetryPolicy")
    except yaml.YAMLError, ValueError, RecursionError:
        return DEFAULT_RETRIES
    # istioctl omits a zero, so an empty policy also turns retries off.
    attempts = policy.get("attempts", 0) if isinstance(policy, dict) else None
    return max(attempts, 0) if isinstance(attempts, int) else DEFAULT_RETRIES
