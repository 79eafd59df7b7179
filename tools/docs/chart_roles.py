"""Generate the table of the roles that the chart's templates define. This needs Helm.

The controller's other roles come from `reconcile.resources.rbac`, and have a table of their own.
"""

import re
import shutil
import subprocess
import sys
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from ingressctl.api.records import replace
from ingressctl.core.source.permissions import PolicyRule
from ingressctl.plan import doc_tables

ROOT = Path(__file__).resolve().parents[2]
CHART = ROOT / "templates/chart"
PAGE = ROOT / "docs/reference/rbac.md"
BLOCK = re.compile(r"(?<=<!-- rendered: chart-roles -->\n).*?(?=<!-- end of)", re.DOTALL)

_PREFIX = re.compile(r"^(NAMESPACE-)?RELEASE-")
_KINDS = [{"group": "example.org", "kind": "Kind"}]
_TEMPLATES = {
    "provider.yaml": yaml.safe_dump({"name": "example", "kinds": _KINDS}),
    "read.yaml.j2": "-",
}

INSTALLATIONS: tuple[tuple[str, dict[str, Any]], ...] = (
    ("rollouts", {}),
    ("scale-to-zero", {"readerRole": {"groups": ["team"]}}),
    (
        "istio",
        {
            "providers": ["istio", "example", "custom"],
            "namespaces": ["team"],
            "gateway": {"secondHop": {"enabled": True}},
            "templateProviders": {"example": {"files": _TEMPLATES}},
            "pluginProviders": {"custom": {"kinds": _KINDS}},
        },
    ),
)
"""Values files with further values. Together, they render every template that has a role."""

ROLES = {
    "webhook-ca-bundle": ("controller", "cluster", "`webhook.enabled` without cert-manager"),
    "self-signed": ("controller", "the gateway's namespace", "`tls.enabled` without a Secret"),
    "template-example": ("controller", "watched namespaces", "`templateProviders.example`"),
    "plugin-custom": ("controller", "watched namespaces", "`pluginProviders.custom`"),
    "plugin-custom-hop": ("controller", "the release's namespace", "also a hop and `namespaces`"),
    "gateway-pods": (
        "controller",
        "namespaces of the built-in gateway and of `rolloutGateways`",
        "`namespaces` without `prometheusUrl`",
    ),
    "activator": ("activator", "watched namespaces", "`knativeServing.enabled`"),
    "activator-configuration": ("activator", "`knative-serving`", "`knativeServing.enabled`"),
    "release-rollouts": ("Job that ends rollouts", "watched namespaces", "removal of `rollouts`"),
    "release-webhook": ("Job that ends rollouts", "cluster", "removal of `rollouts`"),
    "reader": ("users", "where you bind it", "`readerRole.create`"),
    "shared-reader": ("`readerRole.groups`", "[shared objects](#roles-for-users)", ""),
    "serving-viewer": ("role `view`", "where you bind it", "`knativeServing.enabled`"),
    "serving-editor": ("role `edit`", "where you bind it", "`knativeServing.enabled`"),
}
"""Who gets each role, where, and with which values."""


class Grant(NamedTuple):
    """A rule of a rendered role, whose name lacks the release's prefix."""

    template: str
    role: str
    rule: PolicyRule


def find_helm() -> Path | str | None:
    """Return the Helm that `make test` installs, or else the one on the PATH."""
    return next(Path(sys.prefix).glob("helm-4*/bin/helm"), None) or shutil.which("helm")


@cache
def list_grants() -> tuple[Grant, ...]:
    """Return the rules of every role of the `INSTALLATIONS`."""
    return tuple(grant for item in INSTALLATIONS for grant in _iter_grants(_render(*item)))


def _render(values_file: str, values: dict[str, Any]) -> str:
    command = (str(find_helm()), "template", "my-ingressctl", str(CHART), "-n", "my-namespace")
    files = (f"--values={CHART / 'values' / values_file}.yaml", "--values=-")
    output = subprocess.check_output(
        (*command, *files, "--kube-version=1.34"), input=yaml.safe_dump(values), text=True
    )
    return output.replace("my-namespace", "NAMESPACE").replace("my-ingressctl", "RELEASE")


def _iter_grants(manifests: str) -> Iterator[Grant]:
    pattern = r"^# Source: \w+/(\S+)\n(.*?)(?=^---$|\Z)"
    for template, text in re.findall(pattern, manifests, re.MULTILINE | re.DOTALL):
        if not re.search(r"^kind: (Cluster)?Role$", text, re.MULTILINE):
            continue
        role = yaml.safe_load(text)
        name = _PREFIX.sub("", role["metadata"]["name"])
        for rule in role["rules"]:
            verbs, names = tuple(rule["verbs"]), tuple(rule.get("resourceNames", ()))
            for group in rule["apiGroups"]:
                for resource in rule["resources"]:
                    yield Grant(template, name, PolicyRule(group, resource, verbs, names=names))


def format_roles() -> str:
    """Return the table of `ROLES`."""
    rows = []
    for name, cells in ROLES.items():
        rules = _join_names(grant.rule for grant in list_grants() if grant.role == name)
        rows.append((f"`{name}`", *cells, *doc_tables.format_permissions(rules)))
    return doc_tables.format_table(("role", "for", "scope", "only with", "reads", "writes"), rows)


def _join_names(rules: Iterable[PolicyRule]) -> list[PolicyRule]:
    """Combine the rules that differ only in their objects' names, which vary by installation."""
    names: dict[tuple[PolicyRule, bool], dict[str, None]] = {}
    for rule in rules:
        key = replace(rule, names=()), bool(rule.names)
        names.setdefault(key, {}).update(dict.fromkeys(rule.names))
    return [replace(rule, names=tuple(found)) for (rule, _), found in names.items()]


def update_page() -> None:
    """Replace the table on the page."""
    PAGE.write_text(BLOCK.sub(lambda _: format_roles(), PAGE.read_text("utf-8")), "utf-8")
