"""Find out which pod fields the API server accepts."""

import re

from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError

_SLEEP_HOOKS_SINCE = (1, 30)
_VERSION = re.compile(r"v(\d+)\.(\d+)")


async def has_sleep_hooks(client: RestClient) -> bool:
    """Return whether a preStop hook can sleep. An unknown version counts as a supported one."""
    try:
        response = await client.get("/version")
    except ApiStatusError, TransportError:
        return True
    match = _VERSION.match(str(response.get("gitVersion")))
    if match is None or match[1] == "0":  # a build from source reports v0.0.0
        return True
    return (int(match[1]), int(match[2])) >= _SLEEP_HOOKS_SINCE
