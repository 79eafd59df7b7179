"""Parse the annotations with which ingress-nginx departs from the Ingress specification.

Only those for canaries, regular expressions, timeouts and protocols are evaluated. The controller
ignores a value that it cannot parse, so such a value is reported and then ignored here too.

The commands assume that ingress-nginx serves an Ingress with these annotations, unless its
IngressClass names another known controller, such as Traefik. They also assume its default settings,
including its redirect to HTTPS and its timeout of 60 seconds. For any other controller, the meaning
of a pattern in a path of type `ImplementationSpecific` is unknown.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Literal

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, annotations_of, format_annotation_path, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes

PREFIX = "nginx.ingress.kubernetes.io/"
BACKEND_PROTOCOL = f"{PREFIX}backend-protocol"
SERVER_ALIAS = f"{PREFIX}server-alias"

Protocol = Literal["", "http", "h2c", "https", "h2"]

_CANARY_SETTINGS = (
    "canary-by-cookie",
    "canary-by-header",
    "canary-by-header-pattern",
    "canary-by-header-value",
    "canary-weight",
    "canary-weight-total",
)
_TIMEOUTS = ("proxy-connect-timeout", "proxy-read-timeout", "proxy-send-timeout")
_READ = frozenset(
    (*_CANARY_SETTINGS, *_TIMEOUTS, "backend-protocol", "canary", "rewrite-target", "use-regex")
) | {"upstream-vhost"}
READ_ANNOTATIONS = frozenset(PREFIX + name for name in _READ)
"""The keys that the route table reflects."""

_TUNING = re.compile(
    r"client-body-buffer-size|enable-(access-log|opentelemetry|rewrite-log)|load-balance|"
    r"proxy-(body-size|buffer.*|busy-buffers-size|max-temp-file-size|request-buffering)"
)
"""The unread annotations that cannot change where a request goes."""
_HTTPS_REDIRECTS = ("force-ssl-redirect", "ssl-redirect")
_PROTOCOLS: Mapping[str, Protocol] = {
    "HTTP": "http",
    "HTTPS": "https",
    "GRPC": "h2c",
    "GRPCS": "h2",
}
_UNREAD_PROTOCOLS = ("AUTO_HTTP", "FCGI")
_TRUE = ("1", "t", "T", "true", "True", "TRUE")
_FALSE = ("0", "f", "F", "false", "False", "FALSE")
_NUMBER = re.compile(r"\+?[0-9]{1,18}")
_VARIABLE = re.compile(r"\$(?![1-9])")
_OTHER_CONTROLLERS = re.compile(
    r"\b(alb|apisix|azure/application-gateway|cilium|contour|gce|haproxy|istio|kong|nginx\.org|"
    r"openshift|projectcontour|tailscale|traefik)\b"
)


class Annotations(Record):
    """The ingress-nginx annotations of one Ingress, by name without the prefix."""

    ref: Ref
    values: Mapping[str, str]

    def get(self, name: str) -> str:
        """Return a value, or "" if it is not set."""
        return self.values.get(name, "")

    def get_number(self, name: str) -> int:
        """Return a whole number, or 0 if the value is not one."""
        return int(self.get(name)) if _NUMBER.fullmatch(self.get(name)) else 0

    def is_on(self, name: str) -> bool:
        """Return whether a Boolean annotation is true."""
        return self.get(name) in _TRUE

    def is_off(self, name: str) -> bool:
        """Return whether a Boolean annotation is false."""
        return self.get(name) in _FALSE

    def get_literal(self, name: str) -> str:
        """Return a value, or "" if it depends on an NGINX variable."""
        return "" if _VARIABLE.search(self.get(name)) else self.get(name)

    @property
    def protocol(self) -> Protocol:
        """The protocol to the backends, or "" if it is not evaluated."""
        name = self.get("backend-protocol").upper()
        return "" if name in _UNREAD_PROTOCOLS else _PROTOCOLS.get(name, "http")

    @property
    def unread(self) -> list[str]:
        """The names of the annotations that are not evaluated, by key or because of their value."""
        names = {name for name in self.values if name not in _READ}
        names -= {name for name in _HTTPS_REDIRECTS if self.get(name) in _FALSE}
        templates = ("rewrite-target", "upstream-vhost")
        names |= {name for name in templates if self.get(name) != self.get_literal(name)}
        return sorted(names if self.protocol else names | {"backend-protocol"})

    def list_undecided(self, *, is_https: bool) -> list[str]:
        """Return the unread annotations that may change the response to a request."""
        return [
            name
            for name in self.unread
            if not _TUNING.fullmatch(name) and not (is_https and name in _HTTPS_REDIRECTS)
        ]


def parse(obj: Raw, controller: str) -> Annotations | None:
    """Return an Ingress's annotations, or None unless ingress-nginx appears to serve it.

    `controller` is that of the IngressClass, or else the class name. Installations choose both
    freely, so the annotations themselves count as evidence, unless it names another product.
    """
    values = {
        str(key).removeprefix(PREFIX): str(value).strip()
        for key, value in annotations_of(obj).items()
        if str(key).startswith(PREFIX)
    }
    is_nginx = "ingress-nginx" in controller or (
        (values or "nginx" in controller) and not _OTHER_CONTROLLERS.search(controller)
    )
    return Annotations(ref_of(obj), values) if is_nginx else None


def check(annotations: Annotations) -> Iterator[Finding]:
    """Report the annotations that are not evaluated, and those that ingress-nginx ignores."""
    for name in annotations.unread:
        yield Finding.of(codes.NOT_EVALUATED, annotations.ref, what=f"annotation {PREFIX}{name}")
    for name, value in annotations.values.items():
        if name in _CANARY_SETTINGS and "canary" not in annotations.values:
            remedy = f'set {PREFIX}canary to "true"'
            yield report_ignored(annotations, name, "the Ingress is not a canary", remedy)
        elif name in (*_TIMEOUTS, "canary-weight", "canary-weight-total"):
            if not _NUMBER.fullmatch(value):
                problem, remedy = f"{value!r} is not a whole number", "write it without a unit"
                yield report_ignored(annotations, name, problem, remedy)
        elif name in ("canary", "use-regex") and value not in (*_TRUE, *_FALSE):
            yield report_ignored(annotations, name, f"{value!r} is not a Boolean", 'use "true"')
        elif name == "backend-protocol" and value.upper() not in (*_PROTOCOLS, *_UNREAD_PROTOCOLS):
            remedy = f"use one of {', '.join(_PROTOCOLS)}"
            yield report_ignored(annotations, name, f"{value!r} is not a protocol", remedy)


def report_ignored(annotations: Annotations, name: str, problem: str, remedy: str) -> Finding:
    """Return the finding for an annotation that has no effect."""
    return Finding.of(
        codes.ANNOTATION_WITHOUT_EFFECT,
        annotations.ref,
        path=format_annotation_path(PREFIX + name),
        annotation=PREFIX + name,
        text=problem,
        remedy=remedy,
    )
