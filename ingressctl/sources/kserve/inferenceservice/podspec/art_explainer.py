"""Build the container of an ART (Adversarial Robustness Toolbox) explainer."""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.containers import has_argument
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.inferenceservice.podspec.webhook_annotations import MODEL_PATH

LEADING_ARGS = ("--model_name", "--http_port")
NON_CONTAINER_FIELDS = frozenset({"type", "config", "storageUri", "storage", "runtimeVersion"})


def build_container(art: Raw, default_args: Mapping[str, str], *, reader: Reader) -> dict[str, Any]:
    """Return the container for an `art` spec. Raises ConfigError.

    The user's arguments come last, so they override `default_args`.
    """
    fields = {key: value for key, value in art.items() if key not in NON_CONTAINER_FIELDS}
    user_args = [str(arg) for arg in art.get("args") or ()]
    duplicate_args = not reader.is_enabled(Switch.DEDUPLICATE_ART_ARGUMENTS)
    named = {
        **{
            name: default_args[name]
            for name in LEADING_ARGS
            if duplicate_args or not has_argument(user_args, name)
        },
        **{
            name: default_args[name]
            for name in default_args
            if not has_argument([*LEADING_ARGS, *user_args], name)
        },
        **_build_art_args(art),
    }
    args = [word for name, value in named.items() for word in (name, value)]
    image = art.get("image") or _get_default_image(art, reader)
    return {
        **fields,
        "image": image,
        "args": [*args, *user_args, *(user_args if duplicate_args else ())],
    }


def _build_art_args(art: Raw) -> dict[str, str]:
    storage = {"--storage_uri": MODEL_PATH} if art.get("storageUri") else {}
    config = {f"--{key}": str(value) for key, value in sorted((art.get("config") or {}).items())}
    return {**storage, "--adversary_type": str(art.get("type") or ""), **config}


def _get_default_image(art: Raw, reader: Reader) -> str:
    defaults = configuration.load_art_explainer(reader)
    return f"{defaults.image}:{art.get('runtimeVersion') or defaults.defaultImageVersion}"
