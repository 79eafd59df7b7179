"""The requests that test a service's alias at the cluster-local gateway, and their result.

A reconciler asks for the probe and reads the result. The controller sends it in the background.
"""

from typing import Literal

from ingressctl.api.refs import Raw
from ingressctl.core.values import Value

PROBE_HEADER = "x-ingressctl-alias-probe"
GATEWAY_PATH = "/ingressctl-alias-probe"
"""The gateway answers this path itself, with a redirect to `REDIRECT_HOST` or with a refusal."""
REDIRECT_HOST = "alias-probe.invalid"

Verdict = Literal["Pending", "Passed", "Unreachable", "Failed", "Denied", "NotSent"]


class AliasProbe(Value, frozen=True):
    """A harmless request for `host`, which is sent to the gateway and to each of the backends."""

    gateway: str
    """The DNS name of the gateway's Service."""
    host: str
    path: str = GATEWAY_PATH
    backends: tuple[str, ...] = ()
    """The HOST:PORT of the version that has the traffic, until the alias has passed once."""
    is_grpc: bool = False
    is_restricted: bool = False
    """Whether the model is closed to some clients, perhaps by a policy that cannot be read."""


class AliasProbeResult(Value, frozen=True):
    """`Denied` may apply only to the controller. `NotSent` says nothing about the gateway."""

    verdict: Verdict
    text: str = ""


PENDING, PASSED = AliasProbeResult("Pending", "the alias is new"), AliasProbeResult("Passed")


class AliasProbeLog:
    """The results of probes. Where none are sent, they are assumed to pass."""

    def get_result(self, _owner: Raw, _gateway: str, stored: AliasProbeResult) -> AliasProbeResult:
        """Return the owner's latest result at this gateway, given the one that its alias has."""
        return PASSED if stored.verdict == "Pending" else stored
