"""Trace a request to the model host, whose body selects the service."""

import json

from ingressctl.api import model_host as api
from ingressctl.api.records import replace
from ingressctl.core.model import Match
from ingressctl.core.table import MODEL_HEADER, NoRoute, Request, Table, TableMatch, mismatch
from ingressctl.plan.explain.model import Attempt, Explanation


class InvalidBodyError(ValueError):
    """The gateway rejects the body. The message completes "the request body"."""


class _Members(list[tuple[str, object]]):
    """The members of a JSON object, including repeated keys."""


def read_model(body: bytes) -> str:
    """Return the model that the gateway finds in a body. Raises InvalidBodyError."""
    try:
        text = body.decode("utf-8", "surrogatepass")
        document = json.loads(text, object_pairs_hook=_Members, parse_int=float)
    except ValueError, RecursionError:
        document = None
    if not isinstance(document, _Members):
        raise InvalidBodyError("is not a valid JSON object")
    if sum(key.lower() == "model" for key, _ in document) > 1:
        raise InvalidBodyError("has more than one field named model")
    model = dict(document).get("model")
    if not isinstance(model, str):
        raise InvalidBodyError("needs a string in its field model")
    return model


def is_form(request: Request) -> bool:
    """Return whether the gateway reads the body as a multipart form, which is not predicted."""
    return "multipart/" in (request.header("content-type") or "").lower()


def _read_request_model(request: Request, body: bytes) -> str:
    encoding = request.header("content-encoding") or ""
    if encoding.lower() in ("", "identity"):
        encoding = "gzip" if body.startswith(b"\x1f\x8b") else ""
    if encoding:
        raise InvalidBodyError(f"has the encoding {encoding[:100]}. Send it uncompressed")
    return read_model(body)


def list_models(request: Request, tables: tuple[Table, ...]) -> list[str]:
    """Return the models among which the request's body chooses, if it is for the model host."""
    hosts = (
        host
        for table in tables
        for entry in table.entries or ("",)
        for _, host in table.candidates(replace(request, entry=entry))
    )
    matches = (match for host in hosts for rule in host.rules for match in rule.matches)
    paths = {
        header.value: match.match.path
        for match in matches
        for header in match.match.headers
        if header.name == MODEL_HEADER
    }
    path = next(iter(paths.values()), None)  # all models have the same paths
    return [] if mismatch(TableMatch(Match(path)), request) else sorted(paths)


def add_model(request: Request, body: bytes) -> Request:
    """Return the request with its model, if the body has one."""
    try:
        model = _read_request_model(request, body)
    except InvalidBodyError:
        return request
    return replace(request, headers={**request.headers, MODEL_HEADER: model})


def describe_miss(
    explanation: Explanation, request: Request, body: bytes, models: list[str]
) -> Explanation:
    """Add the gateway's reason to the trace of a request that selects none of the models."""
    choices = f"The model host serves: {', '.join(models)}."
    try:
        model = _read_request_model(request, body)
    except InvalidBodyError as error:
        example = json.dumps({"model": models[0]})
        hints = (f"The request body {error}. Try -d '{example}'.", choices)
        return replace(explanation, attempts=tuple(map(_reject, explanation.attempts)), hints=hints)
    if model in models:
        return explanation
    missing = f"The model {model[: api.MAX_NAME_LENGTH]!r} does not exist."
    return replace(explanation, hints=(missing, choices))


def _reject(attempt: Attempt) -> Attempt:
    if attempt.request.method != "POST" or not isinstance(attempt.answer, NoRoute):
        return attempt
    return replace(attempt, answer=replace(attempt.answer, status=400))
