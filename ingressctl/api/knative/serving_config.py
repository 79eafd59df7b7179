"""Parsers for config-defaults and config-features, which govern what a Revision may contain."""

from collections.abc import Mapping

from ingressctl.api.formats import quantities
from ingressctl.api.formats.go import go_values, gotemplate
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import Record

TIMEOUT, MAX_TIMEOUT = "revision-timeout-seconds", "max-revision-timeout-seconds"
_TIMEOUT_SECONDS, _MAX_TIMEOUT_SECONDS = 300, 600

DEFAULTS = "config-defaults"
FEATURES = "config-features"

_ENABLED_BY_DEFAULT = frozenset({"multi-container", "kubernetes.podspec-volumes-emptydir"})
_FLAG_VALUES = frozenset({"enabled", "allowed", "disabled"})
RESOURCES = ("cpu", "memory", "ephemeral-storage")
SIDES = ("request", "limit")
_NAME_STRINGS = frozenset({"Name", "Namespace", "GenerateName"})
_NAME_MAPS = frozenset({"Labels", "Annotations"})


class ConfigKeyError(ConfigError):
    """A key of one of Knative's ConfigMaps has an invalid value."""

    def __init__(self, key: str, problem: str) -> None:
        super().__init__(f"{key} {problem}")
        self.key = key


class Features(Record):
    """The flags of config-features. If `data` is None, they are unknown and forbid nothing."""

    data: Mapping[str, str] | None

    def is_enabled(self, flag: str) -> bool:
        """Return whether the flag is `enabled`."""
        return self._get(flag) == "enabled"

    def is_allowed(self, flag: str) -> bool:
        """Return whether the flag is `enabled` or `allowed`."""
        return self._get(flag) != "disabled"

    @property
    def has_secure_defaults(self) -> bool:
        """Whether containers get a restricted security context by default."""
        return self._secure_pod_defaults in ("enabled", "allowrootbounded")

    @property
    def has_non_root_default(self) -> bool:
        """Whether that security context includes runAsNonRoot."""
        return self._secure_pod_defaults == "enabled"

    @property
    def _secure_pod_defaults(self) -> str:
        return (self.data or {}).get("secure-pod-defaults", "").lower()

    def _get(self, flag: str) -> str:
        if self.data is None:
            return "enabled"
        value = self.data.get(flag, "").lower()
        if value in _FLAG_VALUES:
            return value
        return "enabled" if flag in _ENABLED_BY_DEFAULT else "disabled"


class Defaults(Record, kw_only=True):
    """The defaults and limits of config-defaults. Timeouts are in seconds, and 0 means none."""

    timeout: int
    max_timeout: int
    response_start_timeout: int
    idle_timeout: int
    concurrency: int
    min_concurrency: int
    max_concurrency: int
    enable_service_links: bool | None
    container_name: gotemplate.Template
    init_container_name: gotemplate.Template
    resources: Mapping[str, Mapping[str, str]]
    """The default `requests` and `limits`."""


def parse_defaults(data: Mapping[str, str]) -> Defaults:
    """Parse config-defaults. Raises ConfigKeyError."""
    max_timeout = parse_integer(data, MAX_TIMEOUT, _MAX_TIMEOUT_SECONDS)
    timeout = parse_integer(data, TIMEOUT, _TIMEOUT_SECONDS, high=max_timeout)
    max_concurrency = parse_integer(data, "container-concurrency-max-limit", 1000, low=1)
    service_links = data.get("enable-service-links", "false").lower()
    return Defaults(
        timeout=timeout,
        max_timeout=max_timeout,
        response_start_timeout=parse_integer(
            data, "revision-response-start-timeout-seconds", timeout, high=timeout
        ),
        idle_timeout=parse_integer(data, "revision-idle-timeout-seconds", 0, high=timeout),
        concurrency=parse_integer(data, "container-concurrency", 0, high=max_concurrency),
        min_concurrency=0 if parse_boolean(data, "allow-container-concurrency-zero", True) else 1,
        max_concurrency=max_concurrency,
        enable_service_links={"true": True, "false": False}.get(service_links),
        container_name=_parse_name(data, "container-name-template", "user-container"),
        init_container_name=_parse_name(data, "init-container-name-template", "init-container"),
        resources={f"{side}s": parse_resources(data, "revision", side) for side in SIDES},
    )


def read_timeout(text: str | None) -> int:
    """Return the value of `TIMEOUT`, or Knative's default if it is missing or invalid."""
    return _read_seconds(text) or _TIMEOUT_SECONDS


def read_max_timeout(text: str | None) -> int:
    """Return the value of `MAX_TIMEOUT`, or Knative's default if it is missing or invalid."""
    return _read_seconds(text) or _MAX_TIMEOUT_SECONDS


def _read_seconds(text: str | None) -> int:
    digits = (text or "").strip()
    return int(digits) if digits.isdecimal() and len(digits) < 19 else 0


def parse_integer(
    data: Mapping[str, str], key: str, default: int, *, low: int = 0, high: int | None = None
) -> int:
    """Return the integer at a key. Raises ConfigKeyError."""
    text = data.get(key, str(default))
    try:
        value = go_values.parse_int(text, bits=64)
    except ValueError:
        raise ConfigKeyError(key, f"is {text!r}, which does not parse as an integer") from None
    if value < low:
        raise ConfigKeyError(key, f"is {value}, but must be at least {low}")
    if high is not None and value > high:
        raise ConfigKeyError(key, f"is {value}, but other keys limit it to {high}")
    return value


def parse_boolean(data: Mapping[str, str], key: str, default: bool) -> bool:
    """Return the Boolean at a key, in any spelling that Go accepts. Raises ConfigKeyError."""
    text = data.get(key, str(default))
    try:
        return go_values.parse_bool(text)
    except ValueError:
        raise ConfigKeyError(key, f"is {text!r}, which does not parse as true or false") from None


def _parse_name(data: Mapping[str, str], key: str, default: str) -> gotemplate.Template:
    try:
        return gotemplate.parse(data.get(key, default), _NAME_STRINGS, _NAME_MAPS)
    except gotemplate.TemplateError as error:
        raise ConfigKeyError(key, f"is not a valid template: {error}") from None


def parse_resources(data: Mapping[str, str], prefix: str, side: str) -> dict[str, str]:
    """Return the quantities at ``PREFIX-RESOURCE-SIDE``, by resource. Raises ConfigKeyError."""
    resources = {}
    for name in RESOURCES:
        key = f"{prefix}-{name}-{side}"
        if key in data:
            if quantities.parse_quantity(data[key]) is None:
                raise ConfigKeyError(key, f"is {data[key]!r}, which is not a quantity")
            resources[name] = data[key]
    return resources
