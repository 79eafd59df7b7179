"""The ``run`` flags that make ingressctl replace Knative Serving."""

from dataclasses import dataclass
from typing import Annotated, ClassVar

import typer

from ingressctl.api.formats import image_references
from ingressctl.api.records import replace
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.server_flags import xds_options
from ingressctl.cli.server_flags.ingress_classes import FLAG as CLASS_FLAG
from ingressctl.core.settings import Settings

FLAG = "--knative-serving"


@dataclass(frozen=True, slots=True)
class ServingFlags:
    """Whether Knative Serving's resources are reconciled, and where the activator runs."""

    TITLE: ClassVar[str] = "Knative Serving"

    knative_serving: Annotated[
        bool,
        typer.Option(
            FLAG,
            help="Reconcile and autoscale Knative Services in place of Knative Serving. Nothing "
            "of theirs is written while Knative's controller or autoscaler runs.",
        ),
    ] = False
    activator_service: Annotated[
        str,
        typer.Option(
            "--activator-service",
            metavar="NAMESPACE/NAME",
            help="Service of the activator, which holds requests for revisions without capacity.",
        ),
    ] = Settings().activator_service
    allowed_registries: Annotated[
        str,
        typer.Option(
            "--allowed-registries",
            metavar="HOST[:PORT],...",
            help="Resolve image tags only at these registries; *.example.com matches subdomains. "
            "Other images keep their tags [default: any registry].",
        ),
    ] = ""


def parse_registries(flags: ServingFlags) -> tuple[str, ...]:
    """Return the allowed registries, or () for any. Raises CommandError."""
    text = flags.allowed_registries
    patterns = tuple(item.strip() for item in text.split(",")) if text else ()
    for pattern in patterns:
        if not image_references.is_registry_pattern(pattern):
            raise CommandError.of(
                f"invalid --allowed-registries value {pattern!r}",
                "use a host without a scheme or a path, such as ghcr.io or *.example.com:5000",
            )
    return patterns


def apply_flags(settings: Settings, flags: ServingFlags, *, knative: bool) -> Settings:
    """Return the settings with Serving enabled, if the flags ask for it. Raises CommandError."""
    if not flags.knative_serving:
        return settings
    if not knative:
        raise CommandError.of(f"{FLAG} conflicts with --no-knative", "remove one of the flags")
    if settings.selector.terms:
        raise CommandError.of(
            f"{FLAG} conflicts with --selector: Revisions do not inherit a Service's labels",
            "limit the controller with --namespace instead",
        )
    if settings.provider == xds_options.PROVIDER and not settings.ingress_classes:
        raise CommandError.of(
            f"with {FLAG}, the envoy provider reaches Knative Services through their KIngresses",
            f"add {CLASS_FLAG} kourier",
        )
    return replace(
        settings,
        write=settings.write | {"serving"},
        activator_service=xds_options.parse_service("--activator-service", flags.activator_service),
    )
