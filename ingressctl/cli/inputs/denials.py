"""Report what the user may not read. More than a few denials share a line, except with --debug."""

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.reconcile.resources import kind_names, kinds
from ingressctl.sources import registry

if TYPE_CHECKING:
    from ingressctl.cluster.client.lister import AccessDenial

MAX_NAMED_KINDS = 3


def report(denied: Iterable[AccessDenial], printer: Printer, *, are_required: bool = False) -> None:
    """Report missing permissions and their effect.

    An omitted kind can make the result wrong, so it is a warning that -q does not hide. That is
    not so for the kinds of optional features, unless `are_required` is set.
    """
    found = [
        item
        for item in denied
        if are_required or item.resource.identity not in kind_names.DETAIL_KINDS
    ]
    unknown = [item for item in found if _is_unknown(item, are_required=are_required)]
    if len(found) > MAX_NAMED_KINDS and not printer.debug:
        text = f"cluster: {_summarize(found, unknown)}"
        printer.print_denial(text, is_warning=bool(unknown), is_summary=True)
        return
    for item in found:
        printer.print_denial(f"cluster: {_describe(item)}", is_warning=item in unknown)


def _is_unknown(item: AccessDenial, *, are_required: bool) -> bool:
    """Return whether a kind that matters could not be read at all."""
    if item.fallback_namespace or item.verb == "watch":
        return False
    if item.resource in (*kinds.MESH_POLICIES, kinds.LLM_CONFIGS):
        return False
    return are_required or item.resource.identity not in registry.OPTIONAL


def _describe(item: AccessDenial) -> str:
    name = kind_names.format_plural(item.resource)
    where = f"in namespace {item.namespace}" if item.namespace else "in all namespaces"
    effect = "skipped"
    if item.verb == "watch":
        effect = "polling instead"
    elif item.fallback_namespace:
        effect = f"using only namespace {item.fallback_namespace}"
    remedy = f"request {item.verb} permission on {name} {where}"
    return f"no permission to {item.verb} {name} {where} ({effect}): {item.reason} ({remedy})"


def _summarize(denied: Sequence[AccessDenial], unknown: Sequence[AccessDenial]) -> str:
    parts = []
    if unknown:
        parts.append(f"no permission to list {_format_kinds(unknown)}, so they are unknown")
    if any(item.resource.identity == CONFIG_MAP for item in unknown):
        parts.append("assuming the default configuration")
    if namespace := next(filter(None, (item.fallback_namespace for item in denied)), ""):
        parts.append(f"using only namespace {namespace}")
    if not parts:
        parts.append(f"no permission to {denied[0].verb} {_format_kinds(denied)}")
    role = "; ask for the chart's reader role" if unknown else ""
    return f"{'; '.join(parts)} (--debug lists the permissions{role})"


def _format_kinds(denied: Iterable[AccessDenial]) -> str:
    """Name the first kinds, starting with the configuration and KServe's."""
    resources = sorted(
        (item.resource for item in denied),
        key=lambda resource: (resource.identity != CONFIG_MAP, resource.group != kinds.KSERVE),
    )
    names = list(dict.fromkeys(resource.plural for resource in resources))
    return format_list(names, MAX_NAMED_KINDS)
