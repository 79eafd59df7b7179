"""Constants and field helpers for Contour's HTTPProxy."""

from collections.abc import Iterable
from typing import Any

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.refs import INGRESS_CLASS_ANNOTATION, Raw, annotations_of

API_VERSION = "projectcontour.io/v1"

CLASS_ANNOTATION = "projectcontour.io/ingress.class"
CLASS_ANNOTATIONS = (CLASS_ANNOTATION, INGRESS_CLASS_ANNOTATION)
"""The annotations that override spec.ingressClassName, in order of precedence."""
DEFAULT_CLASS = "contour"

NO_TIMEOUT = "infinity"
SAFE_RETRIES = ("connect-failure", "refused-stream")
"""The failures after which the backend cannot have seen the request."""


def get_class(proxy: Raw) -> str:
    """Return the ingress class. Contour treats no class and its default class alike."""
    names = (
        *map(annotations_of(proxy).get, CLASS_ANNOTATIONS),
        (proxy.get("spec") or {}).get("ingressClassName"),
    )
    return str(next(filter(None, names), DEFAULT_CLASS))


def build_headers_policy(headers: Iterable[tuple[str, str]]) -> dict[str, Any]:
    """Return a policy that sets the headers. It is empty if there are none."""
    return omit_empty(set=[{"name": name, "value": value} for name, value in sorted(headers)])


def read_headers(parent: Raw) -> tuple[tuple[str, str], ...]:
    """Return the request headers that a route or service sets."""
    headers = (parent.get("requestHeadersPolicy") or {}).get("set") or ()
    return tuple((str(item.get("name")), str(item.get("value"))) for item in headers)
