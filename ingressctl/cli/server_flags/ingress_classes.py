"""The ``run`` flag that makes ingressctl the network layer of Knative."""

from collections.abc import Iterable, Mapping
from typing import Annotated

import typer

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Kind
from ingressctl.cli import suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.source.interface import Reconcile
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.reconcile.resources import rbac
from ingressctl.sources import registry

FLAG = "--knative-ingress-class"

IngressClassFlag = Annotated[
    list[str],
    typer.Option(
        FLAG,
        metavar="CLASS,...",
        help="Serve Knative's KIngresses of these classes in place of their adapters: istio, "
        "gateway-api, contour or kourier [default: none].",
    ),
]


def resolve(
    values: Iterable[str], installed: Mapping[str, Provider], settings: Settings, *, knative: bool
) -> dict[str, str]:
    """Return the provider of each selected class, by the class's full name. Raises CommandError."""
    names = [part.strip() for value in values for part in value.split(",") if part.strip()]
    if names and not knative:
        raise CommandError.of(f"{FLAG} conflicts with --no-knative", "remove one of the flags")
    if names and "routes" not in settings.write:
        raise CommandError.of(f"{FLAG} needs to write routes", "add routes to --write")
    known = {
        adapter.ingress_class: name
        for name, adapter in adapter_registry.list_adapters(installed).items()
    }
    for name in names:
        if ingresses.expand_class(name) not in known:
            choices = [item.removesuffix(ingresses.CLASS_SUFFIX) for item in known]
            raise CommandError.of(
                f"unknown ingress class {name!r}", suggestions.format_choices(name, choices)
            )
    return {name: known[name] for name in map(ingresses.expand_class, names)}


def drop_disabled(sources: Mapping[Kind, Reconcile], settings: Settings) -> dict[Kind, Reconcile]:
    """Return the sources without those that need a feature that is off."""
    features = rbac.select_features(
        providers=(),
        write=settings.write,
        knative=True,
        ingress_classes=settings.ingress_classes or (),
        llm_services=settings.has_llm_services,
    )
    disabled = {kind for kind, feature in registry.OPTIONAL.items() if feature not in features}
    return {kind: reconcile for kind, reconcile in sources.items() if kind not in disabled}
