"""Parse and merge other tools' YAML, which nothing has validated."""

from collections.abc import Iterator
from contextlib import suppress
from functools import lru_cache
from typing import Any

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw
from ingressctl.plan.manifests import encoding, yaml_parser


def merge(base: Any, patch: Any) -> Any:
    """Apply a JSON merge patch."""
    if not isinstance(patch, dict):
        return patch
    merged = {key: merge(get_mapping(base).get(key), item) for key, item in patch.items()}
    return {key: item for key, item in {**get_mapping(base), **merged}.items() if item is not None}


@lru_cache(maxsize=4096)
def parse_documents(data: bytes) -> tuple[Any, ...]:
    """Return the documents before the first syntax error. They are shared: do not change them."""
    documents = []
    with suppress(yaml_parser.YamlError):
        for item in yaml_parser.load(encoding.to_utf8(data)):
            documents += [item.value] if item.value else []
    return tuple(documents)


def parse_mapping(data: bytes | None) -> Raw:
    """Return a file's first document if it is a mapping, or else an empty one."""
    return get_mapping(next(iter(parse_documents(data or b"")), None))


def parse_objects(data: bytes) -> list[Raw] | None:
    """Return the objects of a file, or None if it is invalid or has anything else."""
    try:
        documents = [item.value for item in yaml_parser.load(encoding.to_utf8(data)) if item.value]
    except yaml_parser.YamlError:
        return None
    is_plain = all(
        get_text(item, "kind") and get_text(item, "metadata", "name") for item in documents
    )
    found = list(iter_objects(data))
    return found if is_plain and found == documents else None


def iter_objects(data: bytes) -> Iterator[Raw]:
    """Yield the Kubernetes objects of a file, including those in a List."""
    for document in parse_documents(data):
        for value in get_list(document, "items") or [document]:
            match value:
                case {"apiVersion": str(), "kind": str(), "metadata": dict()}:
                    yield value
