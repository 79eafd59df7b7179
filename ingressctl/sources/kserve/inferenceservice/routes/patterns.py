"""Request matches and headers shared by InferenceService routes.

The expressions used in KServe-compatible mode must be identical to KServe's.
"""

import re

from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.switches import Switch
from ingressctl.core.model import HeaderMatch, Match, PathMatch, Rule, SetHeaders
from ingressctl.core.snapshot import Reader

EXPLAIN = r"^/v1/models/[\w-]+:explain$"
EXPLAIN_ANY_NAME = r"^/(v1/models/.+:|v2/models/.+/)explain$"
PATH_EXPLAIN = r"(/v1/models/[\w-]+:explain)$"
PATH_EXPLAIN_ANY_NAME = r"(/(?:v1/models/.+:|v2/models/.+/)explain)$"
GRPC_PATH = r"^/inference\.GRPCInferenceService/.*$"
GRPC_CONTENT_TYPE = "^application/grpc.*"
GRPC_CONTENT_TYPES = ("application/grpc", "application/grpc+proto", "application/grpc+json")


def list_explain_paths(model: str, reader: Reader) -> tuple[str, ...]:
    """Return a model's exact explain paths, for providers without regex support."""
    first = f"/v1/models/{model}:explain"
    if reader.is_enabled(Switch.MATCH_GRPC_AND_EXPLAIN):
        return first, f"/v2/models/{model}/explain"
    return (first,)


def build_explain_matches(reader: Reader) -> tuple[Match, ...]:
    """Return the matches for explain requests on a service host."""
    pattern = EXPLAIN_ANY_NAME if reader.is_enabled(Switch.MATCH_GRPC_AND_EXPLAIN) else EXPLAIN
    return (Match(PathMatch("regex", pattern)),)


def build_exact_explain_matches(model: str, reader: Reader) -> tuple[Match, ...]:
    """Return the matches for a model's explain requests, for gateways without regex support."""
    return tuple(Match(PathMatch("exact", path)) for path in list_explain_paths(model, reader))


def build_path_explain_regex(path: str, reader: Reader) -> str:
    """Return the regex for explain requests under `path`. Group 1 is the remainder."""
    if reader.is_enabled(Switch.VALIDATE_PATH_TEMPLATE):
        path = re.escape(path).replace(r"\-", "-")  # KServe reads the path as a pattern
    return path + (
        PATH_EXPLAIN_ANY_NAME if reader.is_enabled(Switch.MATCH_GRPC_AND_EXPLAIN) else PATH_EXPLAIN
    )


def build_grpc_matches(reader: Reader) -> tuple[Match, ...]:
    """Match gRPC by path and content type, or by content type only if the switch is on."""
    content_type = HeaderMatch("content-type", "regex", GRPC_CONTENT_TYPE)
    if reader.is_enabled(Switch.MATCH_GRPC_AND_EXPLAIN):
        return (Match(headers=(content_type,)),)
    return (Match(PathMatch("regex", GRPC_PATH), (content_type,)),)


def build_exact_grpc_matches() -> tuple[Match, ...]:
    """Match the common gRPC content types, for gateways without regex support."""
    return tuple(
        Match(headers=(HeaderMatch("content-type", "exact", value),))
        for value in GRPC_CONTENT_TYPES
    )


def list_service_headers(service: InferenceService, reader: Reader) -> tuple[SetHeaders, ...]:
    """Return the filter that sets the service's headers, unless the controller has none."""
    if not reader.settings.controller.has(Feature.SERVICE_HEADERS):
        return ()
    return (build_service_headers(service.name, service.namespace),)


def build_service_headers(name: str, namespace: str) -> SetHeaders:
    """Return the headers that identify the InferenceService to the model server."""
    return SetHeaders((("KServe-Isvc-Name", name), ("KServe-Isvc-Namespace", namespace)))


def add_forwarded_host(rule: Rule, host: str) -> Rule:
    """Return a copy of the rule that also sets X-Forwarded-Host, if it sets any header."""
    if rule.filter(SetHeaders) is None:
        return rule
    filters = (*rule.filters, SetHeaders((("X-Forwarded-Host", host),)))
    return replace(rule, filters=filters)
