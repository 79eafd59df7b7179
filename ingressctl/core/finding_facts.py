"""The arguments of findings that code reads, each with its finding codes and its type.

All other arguments only fill a message, and can be reworded freely.
"""

from typing import Literal, cast

from ingressctl.api.refs import Ref
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes

LossEffect = Literal["split", "rule", "timeout"]
"""The part of a route that is lost with an unsupported feature: a share, a rule or a timeout."""


class Fact[T]:
    """One argument of the findings with certain codes."""

    def __init__(self, name: str, *finding_codes: str) -> None:
        self.name = name
        self.codes = finding_codes

    def read(self, finding: Finding) -> T | None:
        """Return the value, or None if the finding has another code or lacks the argument."""
        if finding.code not in self.codes:
            return None
        return cast("T | None", dict(finding.args).get(self.name))


ASSUMED_GATEWAY = Fact[str]("gateway", codes.GATEWAY_NOT_IN_INPUT)
ASSUMED_INGRESS_CLASS = Fact[str]("assumed_class", codes.INGRESS_GENERATED_FOR_ISTIO)
"""The class, if it comes from KServe's defaults and no cluster shows whether it exists."""
ADMISSION_REJECTION = Fact[str]("text", codes.REJECTED_AT_ADMISSION, codes.WRONG_FIELD_TYPE)
"""The API server's or a webhook's own words, which the built-in rules reproduce."""
ASSUMED_RUNTIME = Fact[str]("runtime", codes.DEFAULT_RUNTIME_ASSUMED)
BACKOFF_SECONDS = Fact[int]("seconds", codes.FIELD_MANAGER_CONFLICT)
BLOCKED_BACKEND = Fact[str]("backend", codes.NETWORK_POLICY_BLOCKS)
BLOCKED_CLIENT = Fact[str]("client", codes.NETWORK_POLICY_BLOCKS)
CLUSTER_WARNING = Fact[str]("text", codes.CLUSTER_WARNS)
DENIED_HOST = Fact[str]("host", codes.HOST_NOT_ALLOWED)
EARLIER_DEFINITION = Fact[str]("earlier", codes.DUPLICATE_OBJECT)
EXPOSING_URL = Fact[str]("url", codes.PRIVATE_BACKEND_EXPOSED, codes.AUTHENTICATION_BYPASSED)
FAILING_STEP_URL = Fact[str]("url", codes.STEP_URL_FAILS)
IS_BACKEND_ABSENT = Fact[bool]("is_absent", codes.BACKEND_NOT_IN_INPUT)
IS_RUNTIME_MISSING = Fact[bool]("is_runtime_missing", codes.NO_USABLE_RUNTIME)
MISSING_BACKEND = Fact[Ref]("service", codes.BACKEND_NOT_IN_INPUT)
"""The Service that is missing, or that lacks the port. Other kinds of backends have none."""
UNCOVERED_HOSTS = Fact[tuple[str, ...]]("uncovered", codes.HOST_WITHOUT_CERTIFICATE)
UNUSED_SUPPRESSION = Fact[str]("written", codes.UNUSED_SUPPRESSION)
WRITE_REJECTION = Fact[str]("text", codes.WRITE_REJECTED)

LOST_FEATURE = Fact[str]("what", codes.UNSUPPORTED_FEATURE)
LOSS_EFFECTS = Fact[tuple[LossEffect, ...]]("effects", codes.UNSUPPORTED_FEATURE)
IS_DEFAULT_FEATURE = Fact[bool]("is_default", codes.UNSUPPORTED_FEATURE)
"""Whether neither the manifest nor the configuration asks for the feature."""
LOSSY_PROVIDER = Fact[str](
    "provider", codes.UNSUPPORTED_FEATURE, codes.CANARIES_BYPASSED_IN_CLUSTER
)
CAPABLE_PROVIDERS = Fact[tuple[str, ...]]("capable", codes.UNSUPPORTED_FEATURE)
"""The providers that have the feature, if the remedy is to select one of them."""
