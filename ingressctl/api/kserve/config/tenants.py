"""Tenant policies: the hosts, gateways, model names and annotations that a namespace may use."""

from collections.abc import Iterable
from fnmatch import fnmatchcase
from typing import Annotated

from pydantic import AfterValidator, Field, StrictBool, StrictStr

from ingressctl.api import dns
from ingressctl.api.kserve.config.closed_model import ClosedModel

NAMESPACE_PLACEHOLDER = "{namespace}"

_CONTROL_ANNOTATIONS = ("serving.kserve.io/*", "*.serving.kserve.io/*", "*.knative.dev/*")
"""Annotations that configure KServe and Knative, and need no entry in `allowedAnnotations`."""


def _normalize_suffix(text: str) -> str:
    suffix = text.lower().removesuffix(".")
    example = suffix.replace(NAMESPACE_PLACEHOLDER, "namespace")
    if dns.subdomain_fault(f"host{example}" if example.startswith((".", "-")) else example):
        raise ValueError(
            f"{text[:100]!r} is not a host suffix; use team.example.com, .team.example.com or "
            f"-{NAMESPACE_PLACEHOLDER}.example.com"
        )
    return suffix


class TenantPolicy(ClosedModel):
    """The limits for a set of namespaces. A limit that is None does not apply.

    Unknown fields are errors, because a misspelled limit would otherwise allow everything.
    Namespaces, annotations and models are glob patterns.
    """

    namespaces: Annotated[tuple[StrictStr, ...], Field(min_length=1)]
    hostSuffixes: tuple[Annotated[StrictStr, AfterValidator(_normalize_suffix)], ...] | None = None
    allowedAnnotations: tuple[StrictStr, ...] | None = None
    deniedAnnotations: tuple[StrictStr, ...] = ()
    requireAuthentication: StrictBool = False
    allowedModels: tuple[StrictStr, ...] | None = None
    allowedGateways: tuple[StrictStr, ...] | None = None

    def is_for_namespace(self, namespace: str) -> bool:
        """Return whether the policy lists the namespace."""
        return _has_match(namespace, self.namespaces)

    def list_suffixes(self, namespace: str) -> list[str]:
        """Return the host suffixes with the namespace filled in."""
        return [item.replace(NAMESPACE_PLACEHOLDER, namespace) for item in self.hostSuffixes or ()]

    def is_host_allowed(self, host: str, namespace: str) -> bool:
        """Return whether objects in `namespace` may use a public host."""
        if self.hostSuffixes is None:
            return True
        name = host.lower().removesuffix(".")
        return any(_has_suffix(name, suffix) for suffix in self.list_suffixes(namespace))

    def list_model_patterns(self, namespace: str) -> list[str]:
        """Return the patterns of model names with the namespace filled in."""
        return [item.replace(NAMESPACE_PLACEHOLDER, namespace) for item in self.allowedModels or ()]

    def is_model_allowed(self, name: str, namespace: str) -> bool:
        """Return whether objects in `namespace` may publish a model name."""
        return self.allowedModels is None or _has_match(name, self.list_model_patterns(namespace))

    def is_annotation_allowed(self, key: str) -> bool:
        """Return whether an annotation may be copied to routes."""
        if _has_match(key, self.deniedAnnotations):
            return False
        allowed = self.allowedAnnotations
        return allowed is None or _has_match(key, (*allowed, *_CONTROL_ANNOTATIONS))


def _has_match(text: str, patterns: Iterable[str]) -> bool:
    return any(fnmatchcase(text.lower(), pattern.lower()) for pattern in patterns)


def _has_suffix(host: str, suffix: str) -> bool:
    if suffix.startswith((".", "-")):
        return host.endswith(suffix)
    return host == suffix or host.endswith(f".{suffix}")
