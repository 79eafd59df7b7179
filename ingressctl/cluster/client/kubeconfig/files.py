"""Parse a kubeconfig file and read the files that it references."""

import base64
import functools
import json
import os
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import msgspec
import yaml

from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.client.kubeconfig.schema import Kubeconfig, NamedEntry


class _Loader(yaml.SafeLoader):
    """Keeps unquoted dates and `=` as strings, as the Kubernetes YAML parser does."""


for _tag in ("timestamp", "value"):
    _Loader.add_constructor(f"tag:yaml.org,2002:{_tag}", lambda _, node: node.value)


def read_kubeconfig(path: str) -> Kubeconfig | None:
    """Parse a file and make the paths in it absolute. Return None if it does not exist."""
    try:
        data = _read_pipe(path) if Path(path).is_fifo() else Path(path).read_bytes()
    except FileNotFoundError:
        return None
    except OSError as error:
        raise KubeconfigError(f"cannot read kubeconfig {path}: {error.strerror}") from None
    config = decode(data, Kubeconfig, f"kubeconfig {path}")
    _register_entries(config.clusters, "clusters", path)
    _register_entries(config.users, "users", path)
    _register_entries(config.contexts, "contexts", path)
    _resolve_paths(config, os.path.dirname(path))
    return config


def decode[T](data: bytes, schema: type[T], source: str) -> T:
    """Decode JSON or YAML. Errors give a position but never quote the text, which is secret."""
    try:
        document = _parse(data)
        return msgspec.convert({} if document is None else _drop_nulls(document), schema)
    except msgspec.ValidationError as error:
        raise KubeconfigError(f"{source}: {error}") from None
    except (yaml.YAMLError, ValueError, RecursionError) as error:
        mark = getattr(error, "problem_mark", None)
        position = f" at line {mark.line + 1}, column {mark.column + 1}" if mark else ""
        raise KubeconfigError(f"{source}: invalid YAML or JSON{position}") from None


def read_field(field: str, path: str, data: str = "") -> bytes:
    """Read a value given as a file in `field` or as base64 in `field`-data; b"" if unset."""
    if path and data:
        raise KubeconfigError(f"{field} and {field}-data are both set; remove one")
    if not path:
        try:
            return base64.b64decode("".join(data.split()), validate=True)
        except ValueError:
            raise KubeconfigError(f"{field}-data is not valid base64") from None
    if not path.isprintable():
        raise KubeconfigError(f"{field} must be a file name, not the content of the file")
    try:
        content = Path(path).read_bytes()
    except OSError as error:
        raise KubeconfigError(f"cannot read {field} {path}: {error.strerror}") from None
    if not content.strip():
        raise KubeconfigError(f"{field} {path} is empty")
    return content


@functools.cache
def _read_pipe(path: str) -> bytes:
    """Remember the content of `--kubeconfig <(command)`, which can only be read once."""
    return Path(path).read_bytes()


def _parse(data: bytes) -> Any:
    try:
        return json.loads(data)  # PyYAML rejects JSON that is indented with tabs.
    except ValueError:
        return next(yaml.load_all(data, _Loader), None)


def _drop_nulls(value: Any) -> Any:
    """Treat null as unset, as Go does. Extensions are opaque and stay unchanged."""
    if isinstance(value, list):
        return [_drop_nulls(item) for item in value if item is not None]
    if not isinstance(value, dict):
        return value
    return {
        key: item if key == "extension" else _drop_nulls(item)
        for key, item in value.items()
        if item is not None
    }


def _register_entries(entries: Iterable[NamedEntry], section: str, path: str) -> None:
    names: set[str] = set()
    for entry in entries:
        if entry.name in names:
            raise KubeconfigError(f"kubeconfig {path}: duplicate name {entry.name!r} in {section}")
        names.add(entry.name)
        entry.source = path


def _resolve_paths(config: Kubeconfig, directory: str) -> None:
    def resolve(path: str) -> str:
        if not path or os.path.isabs(path):
            return path
        return os.path.abspath(os.path.join(directory, path))

    for cluster in (entry.cluster for entry in config.clusters):
        cluster.certificate_authority = resolve(cluster.certificate_authority)
    for user in (entry.user for entry in config.users):
        user.client_certificate = resolve(user.client_certificate)
        user.client_key = resolve(user.client_key)
        user.token_file = resolve(user.token_file)
        if user.exec and os.sep in user.exec.command:  # A bare name is looked up on the PATH.
            user.exec.command = resolve(user.exec.command)
