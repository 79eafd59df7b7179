"""Shell completion for KIND and KIND/NAME arguments.

Names are read from the cluster. On an error or timeout, nothing is offered.
"""

from collections.abc import Mapping
from typing import Annotated, Any

import typer

from ingressctl.cli import suggestions
from ingressctl.reconcile.resources import kind_names

TIMEOUT_SECONDS = 2.0


def complete_kinds(incomplete: str) -> list[str]:
    """Complete the argument of `get`: "routes" or a plural resource name."""
    return [word for word in ("routes", *kind_names.list_plurals()) if word.startswith(incomplete)]


def complete_objects(ctx: typer.Context, incomplete: str) -> list[str]:
    """Complete KIND/, and then the object names in the current namespace."""
    word, slash, prefix = incomplete.partition("/")
    if not slash:
        return [f"{kind}/" for kind in kind_names.list_plurals() if kind.startswith(word)]
    try:
        found = _list_names(word, ctx.params)
    except Exception:  # unreachable, forbidden or timed out
        return []
    return [f"{word}/{name}" for name in sorted(found) if name.startswith(prefix)]


def complete_services(ctx: typer.Context, incomplete: str) -> list[str]:
    """Complete the name of an InferenceService, or KIND/NAME."""
    if "/" in incomplete:
        return complete_objects(ctx, incomplete)
    return [word.removeprefix("isvc/") for word in complete_objects(ctx, f"isvc/{incomplete}")]


ObjectArgument = Annotated[
    str,
    typer.Argument(
        metavar=suggestions.TARGET,
        help="An object such as isvc/iris or isvc iris. A service needs no kind.",
        autocompletion=complete_objects,
    ),
]
"""The KIND/NAME argument of `describe` and `graph`."""


def _list_names(word: str, flags: Mapping[str, Any]) -> frozenset[str]:
    """List the names of a kind's objects in the cluster."""
    from ingressctl.cluster.client import connection, lister

    selection = {
        name: str(flags.get(name) or "")
        for name in ("kubeconfig", "context", "cluster", "user", "as_user")
    }
    choice = connection.KubeOptions(
        **selection, as_groups=tuple(flags.get("as_group") or ()), use_terminal=False
    )
    queries = [
        lister.ListRequest(resource, (lister.CURRENT_NAMESPACE,) if resource.namespaced else ())
        for resource in kind_names.resolve(word)
    ]
    namespace = str(flags.get("namespace") or "")
    result = lister.list_objects(
        queries, choice, seconds=TIMEOUT_SECONDS, default_namespace=namespace
    )
    return frozenset(str(obj["metadata"]["name"]) for obj in result.objects)
