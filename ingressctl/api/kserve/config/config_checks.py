"""Diagnostics for inferenceservice-config.

Errors are settings that KServe rejects, collected across all keys. Notices are settings that are
misspelled, ignored, or made only inside `_example`, where they have no effect.

Knative protects its examples with a checksum. KServe does not, so an example value is attributed to
the user if it differs from both the active value and KServe's default.
"""

import re
import zlib
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any, Literal

import yaml
from pydantic import BaseModel, ValidationError

from ingressctl.api import dns
from ingressctl.api.formats.go import gotemplate
from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve import releases, upstream
from ingressctl.api.kserve.config import configmaps, pod_config
from ingressctl.api.kserve.config.configmaps import EXAMPLE_KEY, ConfigError
from ingressctl.api.kserve.config.template_fields import DOMAIN_MAPS, DOMAIN_STRINGS, PATH_STRINGS
from ingressctl.api.records import Record

MODELS: Mapping[str, type[BaseModel]] = {
    "ingress": configmaps.IngressConfig,
    "deploy": configmaps.DeployConfig,
    "service": configmaps.ServiceConfig,
    "inferenceService": configmaps.InferenceServiceConfig,
    "security": configmaps.SecurityConfig,
    "router": configmaps.RouterConfig,
}
"""The keys of inferenceservice-config that routing and admission read."""

KNOWN_KEYS = frozenset(upstream.load_settings(releases.NEWEST).config)
"""All keys of inferenceservice-config, including those that ingressctl does not read."""

CHECKSUM_ANNOTATION = "knative.dev/example-checksum"

STOCK_HEADING = "EXAMPLE CONFIGURATION"


class InvalidKey(Record):
    """An invalid setting. `path` looks like ``ingress.enableGatewayApi``."""

    path: str
    message: str


class ConfigNotice(Record):
    """A setting that may not do what the user expects. `kind` is one of:

    - unknown: the key has no effect; `known` is the closest valid key, or "".
    - other-case: the key is read as `known`.
    - overridden: the key appears again later as `known`.
    - example: the key is set only inside `_example`.
    - ignored: the value is invalid, so KServe falls back to its defaults.
    - dropped: part of the value has no effect; `known` is that part and `why` the reason.
    """

    kind: Literal["unknown", "other-case", "overridden", "example", "ignored", "dropped"]
    path: str
    known: str = ""
    why: str = ""


def find_errors(
    data: Mapping[str, str], *, gateway_optional: bool, graphs: bool = False
) -> tuple[InvalidKey, ...]:
    """Return every invalid setting in inferenceservice-config.

    `gateway_optional` allows ingressGateway to be unset. `graphs` means that InferenceGraphs exist,
    which makes the `router` key required.
    """
    found = [
        problem for key in MODELS if key in data for problem in _find_type_errors(key, data[key])
    ]
    rules: list[tuple[str, Callable[[str | None], object]]] = []
    if not found:  # these parsers would repeat the type errors
        rules += [
            ("ingress", partial(configmaps.parse_ingress, gateway_optional=gateway_optional)),
            ("deploy", configmaps.parse_default_mode),
        ]
        if graphs or "router" in data:
            rules.append(("router", configmaps.parse_router))
    rules += [(key, partial(pod_config.parse, model)) for model, key in pod_config.KEYS.items()]
    for key, parse in rules:
        try:
            parse(data.get(key))
        except ConfigError as problem:
            found.append(InvalidKey(key, str(problem)))
    return tuple(found)


def find_template_errors(data: Mapping[str, str]) -> tuple[InvalidKey, ...]:
    """Report a domainTemplate or pathTemplate that can render for no service.

    KServe accepts such a template and then fails to reconcile every service.
    """
    try:
        ingress = configmaps.parse_ingress(data.get("ingress"), gateway_optional=True)
    except ConfigError:
        return ()  # reported by `find_errors`
    found = []
    for key, template, strings, maps in (
        ("domainTemplate", ingress.domainTemplate, DOMAIN_STRINGS, DOMAIN_MAPS),
        ("pathTemplate", ingress.pathTemplate, PATH_STRINGS, frozenset[str]()),
    ):
        try:
            gotemplate.parse(template, strings, maps)
        except gotemplate.TemplateError as error:
            text = f"invalid ingress config - unable to parse {key}: {error}"
            found.append(InvalidKey(f"ingress.{key}", text))
    return tuple(found)


def _find_type_errors(key: str, text: str) -> Iterator[InvalidKey]:
    """Yield JSON and type errors. Skip `service`, for which KServe falls back to defaults."""
    model = MODELS[key]
    if key == "service" or (key == "security" and not text):
        return
    try:
        model.model_validate(configmaps.fold_keys(model, configmaps.decode(text, key=key)))
    except ConfigError as problem:
        yield InvalidKey(key, str(problem))
    except ValidationError as error:
        for path, message in configmaps.list_type_errors(error, key=key):
            yield InvalidKey(f"{key}.{path}", message)


def find_notices(
    data: Mapping[str, str], *, annotations: Mapping[str, str]
) -> tuple[ConfigNotice, ...]:
    """Return the notices for inferenceservice-config, given its data and annotations."""
    return (
        *_find_misspelled_keys(data),
        *(
            notice
            for key, model in MODELS.items()
            for notice in _check_key(key, model, data.get(key))
        ),
        *_find_dropped_values(data.get("ingress")),
        *find_example_edits(data, annotations=annotations),
    )


def _find_dropped_values(text: str | None) -> Iterator[ConfigNotice]:
    """Yield the parts of the `ingress` key that KServe silently ignores."""
    try:
        ingress = configmaps.parse_ingress(text, gateway_optional=True)
    except ConfigError:
        return  # reported by `find_errors`
    for index, domain in enumerate(ingress.additionalIngressDomains):
        if problem := dns.subdomain_fault(domain):
            path = f"ingress.additionalIngressDomains[{index}]"
            yield ConfigNotice("dropped", path, domain, f"it is not a valid domain: {problem}")
    literal_text = _ACTION.sub("", ingress.pathTemplate)
    if found := re.search("[?#].*", literal_text, re.DOTALL):
        why = "routes match only the path, not the query or fragment"
        yield ConfigNotice("dropped", "ingress.pathTemplate", found[0], why)


_ACTION = re.compile(r"\{\{.*?\}\}", re.DOTALL)
"""A Go template action."""


def _find_misspelled_keys(data: Mapping[str, str]) -> Iterator[ConfigNotice]:
    """Yield unknown top-level keys that resemble a known one. These are case-sensitive."""
    for key in sorted(data.keys() - KNOWN_KEYS - {EXAMPLE_KEY}):
        nearest = spelling.suggest(key, KNOWN_KEYS)
        if nearest and nearest not in data:
            yield ConfigNotice("unknown", key, nearest)


def _check_key(key: str, model: type[BaseModel], text: str | None) -> Iterator[ConfigNotice]:
    if not text:
        return
    try:
        values = configmaps.decode(text, key=key)
        if key == "service":
            model.model_validate(configmaps.fold_keys(model, values))
    except ConfigError, ValidationError:
        if key == "service":
            yield ConfigNotice("ignored", key)
        return
    yield from _check_field_names(key, model, values)


def _check_field_names(
    path: str, model: type[BaseModel], values: Mapping[str, Any]
) -> Iterator[ConfigNotice]:
    known = {name.lower(): name for name in model.model_fields}
    last = {name.lower(): name for name in values}
    for name, value in values.items():
        canonical = known.get(name.lower())
        if canonical is None:
            if not upstream.load_settings(releases.NEWEST).has_field(path, name):
                nearest = spelling.suggest(name, known.values())
                yield ConfigNotice("unknown", f"{path}.{name}", nearest)
            continue
        if last[name.lower()] != name:
            yield ConfigNotice("overridden", f"{path}.{name}", last[name.lower()])
        elif canonical != name:
            yield ConfigNotice("other-case", f"{path}.{name}", canonical)
        inner: Any = model.model_fields[canonical].annotation
        if isinstance(inner, type) and issubclass(inner, BaseModel) and isinstance(value, dict):
            yield from _check_field_names(f"{path}.{name}", inner, value)


def find_example_edits(
    data: Mapping[str, str], *, annotations: Mapping[str, str]
) -> tuple[ConfigNotice, ...]:
    """Return the settings that the user changed inside a ConfigMap's `_example`.

    An example that matches Knative's checksum is unchanged. In a stock example without a checksum,
    only values known to differ from the defaults are reported.
    """
    example = data.get(EXAMPLE_KEY) or ""
    checksum = annotations.get(CHECKSUM_ANNOTATION)
    if checksum is not None and checksum in compute_checksums(example):
        return ()
    stock = checksum is None and STOCK_HEADING in example
    return tuple(
        ConfigNotice("example", path)
        for name, value in parse_example(example).items()
        for path in _find_edited_paths(name, value, data.get(name), stock=stock)
    )


def compute_checksums(example: str) -> frozenset[str]:
    """Return an example's checksums under Knative's current and previous algorithms."""
    bare = example.strip()
    # the replacement is a backslash and an n, as in knative/pkg: configmap/example.go
    texts = (re.sub(r"(?:\r?\n)+", r"\\n", bare), bare)
    return frozenset(f"{zlib.crc32(text.encode()):08x}" for text in texts)


def parse_example(example: str) -> Mapping[str, str]:
    """Return the uncommented settings, or {} if the example is not a YAML mapping."""
    try:
        loaded = yaml.load(example, yaml.CSafeLoader)
    except yaml.YAMLError:
        return {}
    if not isinstance(loaded, dict):
        return {}
    return {
        name: value if isinstance(value, str) else str(value)
        for name, value in loaded.items()
        if isinstance(name, str)
    }


def _find_edited_paths(name: str, value: str, active: str | None, *, stock: bool) -> Iterator[str]:
    example_values, active_values = _try_decode(value), _try_decode(active)
    if example_values is None or not configmaps.KSERVE_DEFAULTS.get(name):
        if not stock and value != active:
            yield name
        return
    for key, setting in example_values.items():
        if setting not in (
            (active_values or {}).get(key),
            configmaps.KSERVE_DEFAULTS[name].get(key),
        ):
            yield f"{name}.{key}"


def _try_decode(text: str | None) -> Mapping[str, Any] | None:
    try:
        return configmaps.decode(text, key="") if text is not None else None
    except ConfigError:
        return None
