"""Resolve `storage.key`, `storage.path` and `storage.parameters` from the storage Secret.

Instead of `storageUri`, a model can set `storage: {key: KEY, path: PATH}`. The key names a JSON
object in the Secret `storage-config`, with `type` (`s3`, `hdfs` or `webhdfs`), `bucket` and the
credentials. `storage.parameters` overrides its fields.
"""

from collections.abc import Mapping

import orjson

from ingressctl.api.formats.mappings import parse_json
from ingressctl.api.kserve.config.pod_config import CredentialsConfig
from ingressctl.core.kinds import SECRET
from ingressctl.sources.kserve.pods import credentials, editing
from ingressctl.sources.kserve.pods.context import PodContext, PodError, decode_secret
from ingressctl.sources.kserve.pods.editing import Container
from ingressctl.sources.kserve.pods.names import INTERNAL

SCHEME_PLACEHOLDER = "<scheme-placeholder>://"
TYPES = ("s3", "hdfs", "webhdfs")


def is_used(context: PodContext) -> bool:
    """Return whether the model's location is given by the `storage` field."""
    return context.annotations.get(f"{INTERNAL}storage-spec") == "true"


def apply(initializer: Container, context: PodContext) -> None:
    """Pass the Secret's entry to the initializer and complete its URI. Raises PodError."""
    text = context.annotations.get(f"{INTERNAL}storage-spec-param", "{}")
    parameters = _parse_object(text, "storage.parameters")
    secret, key, entry = _find_entry(parameters, context)
    settings = _parse_object(entry or "{}", f"key {key} of Secret {context.namespace}/{secret}")
    if bundle := settings.get("cabundle_configmap"):
        editing.set_env(initializer, editing.build_env(credentials.CA_CONFIG_MAP, bundle))
    if entry is not None:
        editing.set_env(initializer, editing.build_secret_env("STORAGE_CONFIG", secret, key))
    if parameters:
        editing.set_env(initializer, editing.build_env("STORAGE_OVERRIDE_CONFIG", text))
    args = initializer["args"]
    if args[0].startswith(SCHEME_PLACEHOLDER):
        args[0] = _build_uri(args[0].removeprefix(SCHEME_PLACEHOLDER), settings | parameters)


def _find_entry(parameters: Mapping[str, str], context: PodContext) -> tuple[str, str, str | None]:
    """Return the Secret's name, the key and its value. Only a default key may be missing."""
    config = context.load_config(CredentialsConfig)
    name = context.annotations.get(config.storageSecretNameAnnotation)
    name = name or config.storageSpecSecretName
    secret = context.fetch(SECRET, [name])[0]
    data = decode_secret(secret or {})
    key = context.annotations.get(f"{INTERNAL}storage-spec-key")
    if key and key not in data:
        problem = "does not exist" if secret is None else f"has no key {key}"
        raise PodError(f"storage.key is {key}, but Secret {context.namespace}/{name} {problem}")
    key = key or (f"default_{parameters['type']}" if parameters.get("type") else "default")
    return name, key, data.get(key)


def _parse_object(text: str, origin: str) -> dict[str, str]:
    value = parse_json(text, orjson.loads)
    if not isinstance(value, dict):
        raise PodError(f"{origin} must be a JSON object")
    return {key: item for key, item in value.items() if item and isinstance(item, str)}


def _build_uri(path: str, settings: Mapping[str, str]) -> str:
    where = "in storage.parameters or in the storage Secret"
    scheme = settings.get("type")
    if scheme not in TYPES:
        raise PodError(f"set type to one of {', '.join(TYPES)} {where}")
    if scheme != "s3":
        return f"{scheme}://{path}"
    if "bucket" not in settings:
        raise PodError(f"storage type s3 needs a bucket; set it {where}")
    return f"s3://{settings['bucket']}/{path}"
