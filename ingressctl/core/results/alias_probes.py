"""The request that tests a service's alias at the cluster-local gateway, and its result.

A reconciler asks for the probe and reads the result. The controller sends it in the background.
"""

from typing import Literal, Protocol

from ingressctl.api.refs import Raw
from ingressctl.core.values import Value

PROBE_HEADER = "x-ingressctl-alias-probe"

Verdict = Literal["Pending", "Passed", "Failed", "Denied", "NotSent"]


class AliasProbe(Value, frozen=True):
    """One harmless request, which is sent to the gateway for `host` and to each of the backends."""

    gateway: str
    """The DNS name of the gateway's Service."""
    host: str
    path: str
    backends: tuple[str, ...]
    """The HOST:PORT of each Service to which the alias's route may send the request."""
    is_grpc: bool = False


class AliasProbeResult(Value, frozen=True):
    """Whether the gateway answers as a backend does.

    `Denied` is a failure that may apply only to the controller. `NotSent` means that the controller
    cannot call the backends, so there is nothing to compare.
    """

    verdict: Verdict
    text: str = ""


PENDING = AliasProbeResult("Pending", "the alias is new")
RETURNED = AliasProbeResult("Passed", "DNS caches may still lead to the predictor")


class AliasProbeLog(Protocol):
    """The results of a running prober."""

    def get_result(self, owner: Raw, gateway: str) -> AliasProbeResult | None:
        """Return the owner's latest result at this gateway, or None if there is none yet."""
        ...
