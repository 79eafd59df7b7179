"""Differences from Knative Serving's controller and autoscaler."""

from __future__ import annotations

from ingressctl.api.switches import Switch
from ingressctl.core.difference_tables.difference import Difference

DIFFERENCES = (
    Difference(
        (Switch.SKS_MISSING_ENDPOINTS,),
        "A ServerlessService reports the activator as in the path even if none is ready, and fails "
        "while the Endpoints of the activator or of its private Service do not exist.",
        "Missing Endpoints count as empty, and ActivatorEndpointsPopulated is False without a "
        "ready activator.",
        "Otherwise a revision scales to zero with nothing to receive its requests.",
    ),
)
