"""Convert the flags that describe a controller to its settings and providers."""

import os
from collections.abc import Mapping
from pathlib import Path

from ingressctl.api.kserve import releases
from ingressctl.cli import options, plugins, suggestions, templates
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_domain
from ingressctl.core.compat.differences import Compat, UnknownSwitchError
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Assume, Part, Settings

DEFAULT_CONFIG_NAMESPACE = "kserve"


def resolve_settings(
    reconcile_flags: options.ReconcileFlags,
    provider_flags: options.ProviderFlags,
    *,
    assume: str = "",
) -> tuple[Settings, Mapping[str, Provider]]:
    """Return the settings and providers that the flags select. Raises CommandError."""
    try:
        compat = Compat.parse(reconcile_flags.compat)
        providers = plugins.load_providers(
            Path(provider_flags.templates) if provider_flags.templates else None
        )
    except UnknownSwitchError as error:
        raise CommandError.of(str(error), "see ingressctl version --differences") from None
    except ValueError as error:
        raise CommandError.of(f"--templates: {error}", "fix the template directory") from None
    if provider_flags.provider and provider_flags.provider not in providers:
        searched = _describe_templates(provider_flags.templates)
        raise CommandError.of(
            f"unknown provider {provider_flags.provider!r}{searched}",
            suggestions.format_choices(provider_flags.provider, providers),
        )
    write = _parse_write(reconcile_flags.write)
    settings = Settings(
        compat=compat,
        config_namespace=resolve_config_namespace(reconcile_flags),
        cluster_domain=cluster_domain.parse(reconcile_flags.cluster_domain),
        provider=provider_flags.provider,
        assume=_parse_assume(assume),
        write=write,
        beside_kserve=_parse_beside(reconcile_flags.beside, write),
        kserve_release=_parse_release(reconcile_flags.kserve_release),
    )
    return settings, providers


def _parse_release(text: str) -> str:
    if text and not releases.is_version(text):
        raise CommandError.of(
            f"invalid --kserve-release value {text!r}",
            f"use a version such as 0.15.2 or {releases.STABLE.name}, or {releases.DEVELOPMENT}",
        )
    return text.removeprefix("v")


def _describe_templates(folder: str) -> str:
    """List the providers in --templates, whose names may differ from their directories."""
    if not folder:
        return ""
    read = (
        f"{name} (directory {path.name})"
        for name, path in templates.map_names(Path(folder)).items()
    )
    return f"; --templates {folder} contains {', '.join(read)}"


def resolve_config_namespace(reconcile_flags: options.ReconcileFlags) -> str:
    """Return the ConfigMap's namespace: the flag, else POD_NAMESPACE, else "kserve"."""
    return (
        reconcile_flags.config_namespace
        or os.environ.get("POD_NAMESPACE")
        or DEFAULT_CONFIG_NAMESPACE
    )


def _parse_assume(text: str) -> Assume:
    if text in ("", "observed"):
        return "observed"
    if text == "ready":
        return "ready"
    raise CommandError.of(f"invalid --assume value {text!r}", "use --assume ready or observed")


def _parse_write(text: str) -> frozenset[Part]:
    known: tuple[Part, ...] = ("routes", "workloads", "rollouts")
    names = [part.strip() for part in text.split(",")]
    unknown = [part for part in names if part not in known]
    if unknown:
        raise CommandError.of(
            f"invalid --write value {unknown[0]!r}", f"use one or more of {', '.join(known)}"
        )
    return frozenset(part for part in known if part in names)


def _parse_beside(text: str, write: frozenset[Part]) -> bool:
    if text not in ("", "kserve"):
        raise CommandError.of(f"invalid --beside value {text!r}", "use --beside kserve")
    if text and "workloads" in write:
        raise CommandError.of(
            "--beside kserve conflicts with --write workloads: KServe manages the workloads",
            "remove one of them",
        )
    if not text and "rollouts" in write:
        raise CommandError.of(
            "--write rollouts steers the revisions that KServe creates",
            "add --beside kserve; without KServe, plans run with --write routes,workloads",
        )
    return bool(text)
