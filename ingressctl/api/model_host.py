"""The model host's API: the annotations that join it, and the requests that it accepts."""

import re
from collections.abc import Mapping

from ingressctl.api.formats.annotation_values import InvalidValueError, parse_boolean
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.network.url_paths import is_path_prefix
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, format_annotation_path
from ingressctl.api.refusals import FieldError
from ingressctl.api.traffic import Rewrite

MODELS = "ingressctl.dev/models"
AFFINITY = "ingressctl.dev/model-affinity"
PATH_PREFIX = "ingressctl.dev/model-path-prefix"
STREAM_USAGE = "ingressctl.dev/model-stream-usage"
REWRITE = "ingressctl.dev/model-rewrite"


LIST_PATH = "/v1/models"
INFERENCE_PATHS = (
    "/v1/chat/completions",
    "/v1/completions",
    "/v1/embeddings",
    "/v1/messages",
    "/v1/messages/count_tokens",
    "/v1/responses",
    "/v1/responses/compact",
    "/v1/responses/input_tokens",
    "/v1/audio/speech",
    "/v1/audio/transcriptions",
    "/v1/audio/translations",
    "/v1/images/edits",
    "/v1/images/generations",
    "/v1/moderations",
    "/v1/rerank",
    "/v1/score",
    "/tokenize",
    "/detokenize",
)
"""Other paths are forwarded only if an administrator lists them, because model servers also have
administrative endpoints."""

START_TIMEOUT_SECONDS = 600
"""The default time until a response starts. The OpenAI and Anthropic clients wait as long."""


INNER_HOST_SUFFIX = ".model-host.invalid"
"""Ends the host of a member that has no public one. Only dispatched requests can reach it."""

MAX_MODELS = 100
MAX_NAME_LENGTH = 200
MAX_REWRITES = 300

_NAME = re.compile(rf"[A-Za-z0-9/][A-Za-z0-9._:/@+-]{{0,{MAX_NAME_LENGTH - 1}}}")
_REWRITE = re.compile(
    rf"({_NAME.pattern})\s*=\s*({_NAME.pattern})(?:\s+on\s+([a-z0-9][a-z0-9.-]{{0,62}}))?"
)


class MembershipError(InvalidValueError):
    """An annotation of the model host is invalid."""

    def __init__(self, annotation: str, message: str, remedy: str) -> None:
        super().__init__(message, remedy)
        self.error = FieldError(message, format_annotation_path(annotation), remedy)


class Membership(Record):
    """A service's model host settings. A `path_prefix` of None depends on the runtime."""

    names: tuple[str, ...]
    path_prefix: str | None = None
    has_affinity: bool = False
    has_stream_usage: bool = False
    rewrites: tuple[Rewrite, ...] = ()


def get_annotations(obj: Raw) -> Mapping[str, object]:
    """Return the annotations of an object that may be malformed."""
    return get_mapping(obj.get("metadata"), "annotations")


def lists_models(obj: Raw) -> bool:
    """Return whether an object asks to join the model host."""
    return bool(get_annotations(obj).get(MODELS))


def parse(annotations: Mapping[str, object]) -> Membership | None:
    """Return the membership, or None if the object lists no model. Raises MembershipError."""
    if MODELS not in annotations:
        return None
    names = parse_names(str(annotations[MODELS] or ""))
    prefix = annotations.get(PATH_PREFIX)
    membership = Membership(
        names,
        None if prefix is None else parse_prefix(str(prefix)),
        _parse_boolean(annotations, AFFINITY),
        _parse_boolean(annotations, STREAM_USAGE),
        parse_rewrites(str(annotations.get(REWRITE) or ""), names) if names else (),
    )
    return membership if names else None


def parse_names(text: str) -> tuple[str, ...]:
    """Parse a comma-separated list of model names. Raises MembershipError."""
    names = tuple(dict.fromkeys(filter(None, map(str.strip, text.split(",")))))
    if len(names) > MAX_MODELS:
        raise MembershipError(
            MODELS, f"{len(names)} model names are listed", f"list at most {MAX_MODELS}"
        )
    for name in names:
        if not _NAME.fullmatch(name):
            raise MembershipError(
                MODELS,
                f"{name[:100]!r} is not a model name",
                f"separate names by commas; each has up to {MAX_NAME_LENGTH} letters, digits and "
                "characters of ._:/@+-",
            )
    return names


def parse_rewrites(text: str, names: tuple[str, ...] | None = None) -> tuple[Rewrite, ...]:
    """Return the rewrites, which must be for `names` if those are given. Raises MembershipError."""
    entries = list(filter(None, map(str.strip, re.split(r"[,\n]", text))))
    if len(entries) > MAX_REWRITES:
        raise MembershipError(
            REWRITE, f"{len(entries)} rewrites are listed", f"list at most {MAX_REWRITES}"
        )
    rewrites: dict[tuple[str, str], Rewrite] = {}
    for entry in entries:
        match, quoted = _REWRITE.fullmatch(entry), repr(entry[:100])
        if match is None:
            remedy = "write NAME=SERVER_NAME or NAME=SERVER_NAME on BACKEND, separated by commas"
            raise MembershipError(REWRITE, f"{quoted} is not a rewrite", remedy)
        rewrite = Rewrite(*match.groups(""))
        if names is not None and rewrite.model not in names:
            remedy = f"add {rewrite.model} to {MODELS}, or remove the rewrite"
            raise MembershipError(REWRITE, f"{quoted} is for a model that is not listed", remedy)
        if rewrites.setdefault((rewrite.model, rewrite.backend), rewrite) != rewrite:
            remedy = "keep one rewrite for each model and backend"
            raise MembershipError(REWRITE, f"{quoted} contradicts an earlier rewrite", remedy)
    return tuple(rewrites.values())


def parse_prefix(text: str) -> str:
    """Return a path without its trailing slash. Raises MembershipError."""
    if not is_path_prefix(text):
        raise MembershipError(
            PATH_PREFIX, f"{text[:100]!r} is not a path", 'use a path such as /openai, or ""'
        )
    return text.removesuffix("/")


def _parse_boolean(annotations: Mapping[str, object], key: str) -> bool:
    try:
        return parse_boolean(str(annotations.get(key, "false")))
    except InvalidValueError as error:
        raise MembershipError(key, str(error), error.remedy) from None
