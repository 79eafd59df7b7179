"""Reconcile a Knative Service into routes for the envoy provider.

With any other provider, Knative's own networking layer routes this hop.
"""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.kserve import configmaps
from ingressctl.api.refs import Raw
from ingressctl.core import naming
from ingressctl.core.outcome import Fault, Keep, Outcome
from ingressctl.core.world import Reads
from ingressctl.sources.knative import traffic

PROVIDER = "envoy"


def reconcile(obj: Raw, *, reads: Reads, now: datetime) -> Outcome:
    """Return the routes of a Knative Service. No objects or status are written."""
    try:
        route = traffic.build_route(obj, reads=reads)
    except (naming.NameFault, configmaps.ConfigError) as error:
        return Outcome(faults=(Fault(str(error), "routes"),), keep=Keep(everything=True))
    return Outcome(routes=(route,) if route else (), provider=PROVIDER)
