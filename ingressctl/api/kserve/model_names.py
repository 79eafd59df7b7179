"""Name the models and the image that a component's spec or a pod asks for."""

from collections.abc import Iterator
from itertools import pairwise

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.formats.messages import masking
from ingressctl.api.refs import Raw

_MODEL_FLAGS = ("--model_id", "--model")
"""The flags with which the Hugging Face runtime and vLLM download a model themselves."""


def describe_spec(spec: Raw) -> str:
    """List the models and the image of a component or a pod spec, as far as it names them."""
    images = (get_text(container, "image") for container in list_containers(spec))
    return ", ".join(dict.fromkeys(filter(None, (*_list_models(spec), *images))))


def _list_models(spec: Raw) -> list[str]:
    models = [get_text(item, "uri") for item in get_list(spec, "storageUris")]
    return models + [model for item in list_containers(spec) for model in _iter_models(item)]


def list_containers(spec: Raw) -> list[Raw]:
    """Return the parts of a component's spec that may describe its main container.

    It is under `model`, under the name of a framework, or first in `containers`.
    """
    frameworks = [value for value in spec.values() if isinstance(value, dict)]
    return [*frameworks, *map(get_mapping, get_list(spec, "containers")[:1])]


def _iter_models(container: Raw) -> Iterator[str]:
    """Yield the model from each field in which a container can name one, or "" if it is unset."""
    yield get_text(container, "storageUri")
    yield get_text(container, "storage", "path")
    for variable in get_list(container, "env"):
        if get_text(variable, "name") == masking.MODEL_VARIABLE:
            yield get_text(variable, "value")
    words = [word for item in get_list(container, "args") for word in str(item).split("=", 1)]
    yield from (value for flag, value in pairwise(words) if flag in _MODEL_FLAGS)


def inherit_model(canary: Raw, stable: Raw) -> Raw:
    """Return a canary's spec, with the stable model and image if it names none of its own."""
    if not describe_spec(canary):
        return stable
    if any(_list_models(canary)):
        return canary
    return {**canary, "storageUris": [{"uri": model} for model in _list_models(stable)]}
