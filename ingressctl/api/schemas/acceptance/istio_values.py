"""The schemas of the values that several of Istio's kinds have."""

import ipaddress
import re
from collections.abc import Iterator

from ingressctl.api.formats.go import durations
from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance.kubernetes import LABEL_VALUE
from ingressctl.api.schemas.acceptance.schema import (
    TEXT,
    Problem,
    integer,
    list_of,
    map_of,
    matching,
    reject_if,
    struct,
    text,
    text_that,
)

MILLISECOND = 1_000_000
"""In nanoseconds."""

_LABEL = r"(?!-)[-a-zA-Z0-9]{1,63}(?<!-)"
_match_label = re.compile(_LABEL).fullmatch
_MAX_HOST_LENGTH = 255


def is_label(value: str) -> bool:
    """Return whether a string is a DNS label, in which Istio allows capital letters."""
    return _match_label(value) is not None


def is_host(value: str) -> bool:
    """Return whether a string is a DNS name, whose first label may start with a wildcard."""
    first, *rest = value.removesuffix(".").split(".")
    # The wildcard is a whole label, as in *.example.com, or starts one, as in *-api.example.com.
    labels = rest if first == "*" else [re.sub(r"^\*-?", "", first), *rest]
    is_numeric = "." in value and value.rpartition(".")[2].isdecimal()
    return len(value) <= _MAX_HOST_LENGTH and not is_numeric and all(map(is_label, labels))


def covers(pattern: str, host: str) -> bool:
    """Return whether a host, or everything that a wildcard host matches, matches a pattern."""
    return host.endswith(pattern[1:]) if pattern.startswith("*") else host == pattern


def is_subnet(value: str) -> bool:
    """Return whether a string is an IP address or a CIDR block."""
    try:
        ipaddress.ip_network(value, strict=False)
    except ValueError:
        return False
    return "." not in value.partition("/")[2]  # Python also accepts a mask, as in /255.0.0.0


def parse_duration(value: str) -> int | None:
    """Return the nanoseconds of a duration, or None if it is invalid."""
    try:
        return durations.parse_nanoseconds(value)
    except ValueError:
        return None


def is_whole(value: str, unit: int = MILLISECOND) -> bool:
    """Return whether a duration is a positive multiple of so many nanoseconds."""
    nanoseconds = parse_duration(value) or 0
    return nanoseconds > 0 and not nanoseconds % unit


def check_exports(obj: Raw) -> Iterator[Problem]:
    """Check an object's exportTo, in which a dot stands for its own namespace."""
    spec = obj["spec"]
    own = obj.get("metadata", {}).get("namespace") or "."
    names = [own if name == "." else name for name in spec.get("exportTo", ())]
    if len(set(names)) < len(names):
        yield Problem("lists a namespace twice", "remove one of the entries", "spec.exportTo")
    elif "*" in names and len(names) > 1:
        yield Problem("lists * beside other entries", "keep only *, or remove it", "spec.exportTo")
    elif "workloadSelector" in spec and own != "." and set(names) - {own}:
        remedy = "a rule with a workloadSelector applies only there; use ."
        yield Problem("goes beyond the object's namespace", remedy, "spec.exportTo")


UINT32 = integer(0, 2**32 - 1)
STRINGS = list_of(TEXT)
LABEL = text_that(is_label, "name", "use a DNS label, such as v1-2")
DURATION = text_that(is_whole, "duration", "use whole milliseconds with a unit, such as 30s")
SUBNET = text_that(is_subnet, "address", "use an IP address or a CIDR block")
EXPORTS = list_of(
    text_that(lambda name: name in (".", "*") or is_label(name), "namespace", "use a name, . or *")
)
# The keys are those of Kubernetes labels, such as version or app.kubernetes.io/name.
LABELS = map_of(
    LABEL_VALUE,
    keys=matching(
        rf"(?a)({_LABEL}(\.{_LABEL})*/)?(?![-_.])[-\w.]{{1,63}}(?<![-_.])",
        "name",
        "use the key of a pod label",
    ),
)
_NO_WILDCARD = reject_if(lambda value: "*" in value, "has a wildcard", "use an exact label")
SELECTOR = struct(
    matchLabels=map_of(text(63, least=0).where(_NO_WILDCARD), 4096, keys=text().where(_NO_WILDCARD))
)
