"""Select the providers and sources that ``run`` watches and reconciles."""

from collections.abc import Iterable, Mapping

from ingressctl.api.kserve import inferenceservices
from ingressctl.cli import suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.server_flags import ingress_classes, xds_options
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind
from ingressctl.core.source.interface import Reconcile
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.resources import rbac
from ingressctl.sources import registry as source_registry

DEFAULT_PROVIDERS = ("istio", "ingress", "gateway_api")


def select_providers(
    installed: Mapping[str, Provider], text: str, active: str, required: Iterable[str] = ()
) -> Mapping[str, Provider]:
    """Return the providers whose objects are watched."""
    names = [name.strip() for name in text.split(",") if name.strip()] or [*DEFAULT_PROVIDERS]
    for name in names:
        suggestions.require_choice(name, installed, f"unknown provider {name!r}")
    if active and active not in names:
        if text:
            raise CommandError.of(
                f"--provider {active} is not among --providers {text}", "add it to --providers"
            )
        names.append(active)
    names += required
    for name in names:
        _check_watchable(installed[name])
    return {name: installed[name] for name in sorted(names)}


def select_alias_providers(selected: Mapping[str, Provider], text: str) -> Mapping[str, Provider]:
    """Return the providers of a controller that writes only aliases. It has none by default."""
    if text and set(selected) not in ({"gateway_api"}, {"gateway_api", "istio"}):
        raise CommandError.of(
            f"--write rollouts cannot write aliases with --providers {text}",
            "use --providers gateway_api,istio, or add routes to --write",
        )
    return selected if text else {}


def _check_watchable(provider: Provider) -> None:
    try:
        rbac.build_provider_role(provider)
    except KeyError as missing:
        group, kind = missing.args[0]
        if provider in registry.load_providers().values():
            resource = f'Resource("{group}", "{kind}", "PLURAL", ("VERSION",))'
            remedy = f"in the provider's class, set resources = (ingressctl.core.kinds.{resource},)"
        else:
            remedy = "add the kind's version to provider.yaml"
        raise CommandError.of(
            f"provider {provider.name} uses {kind} ({group}), a kind that cannot be watched", remedy
        ) from None


def select_sources(text: str, settings: Settings, *, knative: bool) -> Mapping[Kind, Reconcile]:
    """Return the sources that --controllers enables, and Serving's. Raises CommandError."""
    if settings.has_only_rollouts:
        return {inferenceservices.KIND: pipeline.SOURCES[inferenceservices.KIND]}
    serving = pipeline.SERVING if settings.replaces_serving else {}
    available = ingress_classes.drop_disabled(pipeline.SOURCES, settings)
    if knative and settings.provider == xds_options.PROVIDER and not settings.ingress_classes:
        available |= pipeline.PROXY_ONLY  # no KIngress routes the Knative Services
    enabled = _parse_controllers(text, set(map(_get_controller_name, available)))
    if not (enabled or serving):
        raise CommandError.of("--controllers disables every controller", "enable at least one kind")
    kinds = sorted(available, key=_get_controller_name)
    selected = {kind: available[kind] for kind in kinds if _get_controller_name(kind) in enabled}
    return {**selected, **serving}


def _parse_controllers(text: str, known: set[str]) -> set[str]:
    names = [part.strip().lower() for part in text.split(",") if part.strip()]
    for name in names:
        if name.lstrip("-") not in known:
            raise CommandError.of(
                f"--controllers: there is no controller for {name.lstrip('-')!r}",
                f"choose from {', '.join(sorted(known))}",
            )
    included = {name for name in names if not name.startswith("-")} or known
    return included - {name[1:] for name in names if name.startswith("-")}


def _get_controller_name(kind: Kind) -> str:
    """Return a kind's name for --controllers. The kinds of one feature share its name."""
    if feature := source_registry.OPTIONAL.get(kind):
        return feature.partition(":")[0]
    return f"knative{kind[1]}".lower() if kind in pipeline.PROXY_ONLY else kind[1].lower()
