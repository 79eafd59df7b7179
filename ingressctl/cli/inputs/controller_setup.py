"""Decide who runs the cluster, and with which settings, for every command.

Each source of settings is a `Layer` of flag values. The command line overrides the project file,
which overrides what the cluster shows, which overrides the defaults.
"""

from collections.abc import Container, Iterator, Mapping
from dataclasses import fields
from typing import Any

from ingressctl.api.kserve import kserve_controller, releases
from ingressctl.api.records import Record, replace
from ingressctl.cli import options, suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import flag_settings, knative_serving
from ingressctl.cli.output.console import Printer
from ingressctl.core.compat.differences import Compat, UnknownSwitchError
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.plan.installation import kserve_release
from ingressctl.plan.installation.kserve_release import FoundRelease
from ingressctl.plan.installation.setup_detection import Evidence

_FLAGS = "the flags"
_FLAGS_BY_SETUP = {
    "kserve": {
        "beside": "",
        "write": "routes",
        "compat": "kserve",
        "provider": "",
        "templates": "",
    },
    "rollouts": {
        "beside": "kserve",
        "write": "rollouts",
        "compat": "kserve",
        "provider": "",
        "templates": "",
    },
    "beside": {"beside": "kserve", "write": "routes"},
    "ingressctl": {"beside": "", "write": "routes,workloads"},
    "routes": {"beside": "", "write": "routes"},
}
"""The flags that each value of --setup stands for."""
_ROUTES_AND_ROLLOUTS = "routes,rollouts"
"""The other value of --write that --setup beside allows."""
_INGRESSCTL_FLAGS = frozenset(_FLAGS_BY_SETUP["kserve"])
"""The flags that only ingressctl has. Setting one asks what ingressctl would do."""
_FIELDS = _INGRESSCTL_FLAGS | {
    "setup",
    "cluster_domain",
    "config_namespace",
    "knative_serving",
    "kserve_release",
}


class Layer(Record):
    """The flag values that one source sets, by the names of their fields."""

    source: str
    values: Mapping[str, Any]

    @property
    def describes_controller(self) -> bool:
        """Whether it specifies who writes the routes, or how."""
        return "setup" in self.values or not _INGRESSCTL_FLAGS.isdisjoint(self.values)


class ResolvedSetup(Record):
    """The flags after all layers are applied, and the settings that they select."""

    reconcile_flags: options.SimulationFlags
    provider_flags: options.ProviderFlags
    settings: Settings
    providers: Mapping[str, Provider]
    sources: tuple[str, ...]
    """The layers that decided, in order of precedence."""
    release: FoundRelease = kserve_release.ASSUMED
    candidates: tuple[str, ...] = ()
    """If no layer says who runs the services, the values of --setup that the cluster may have."""
    has_evidence: bool = False
    """Whether the objects, or a stated release, also say who runs the services."""

    @property
    def role(self) -> str:
        """The description of the cluster's controllers, such as "KServe alone"."""
        has_rollouts = self.settings.controller.drives_revisions
        if self.settings.kserve_alone:
            return "KServe with ingressctl's rollouts" if has_rollouts else "KServe alone"
        if self.settings.beside_kserve:
            return "ingressctl beside KServe" + (" with rollouts" if has_rollouts else "")
        return "ingressctl alone" if "workloads" in self.settings.write else "ingressctl's routes"


def read_flags(reconcile: options.SimulationFlags, provider: options.ProviderFlags) -> Layer:
    """Return the layer of the command line and the environment."""
    values = {}
    for group in (reconcile, provider):
        for item in fields(group):
            value = getattr(group, item.name)
            if item.name in _FIELDS and (item.name in reconcile.given or value != item.default):
                values[item.name] = value
    return Layer(_FLAGS, values)


def read_cluster(evidence: Evidence, providers: Container[str], printer: Printer) -> Layer:
    """Return the layer of a cluster, without the values that this CLI does not know."""
    values = {"beside": "", "write": "routes"}
    if evidence.setup:
        values = {"setup": evidence.setup}
    if evidence.has_rollouts and evidence.setup == "kserve":
        values = {"setup": "rollouts"}
    elif evidence.has_rollouts:
        values["write"] = _ROUTES_AND_ROLLOUTS
    controller = evidence.controller
    if controller is None or evidence.setup == "kserve":
        return Layer(evidence.source, values)
    try:
        Compat.parse(controller.compat)
        values["compat"] = controller.compat
    except UnknownSwitchError as error:
        printer.warn(f"warning: ignoring --compat of {controller.ref}: {error}")
    if releases.is_version(controller.kserve_release):
        values["kserve_release"] = controller.kserve_release
    if controller.provider in providers:
        values["provider"] = controller.provider
    elif controller.provider:
        printer.warn(
            f"warning: {controller.ref} uses the unknown provider {controller.provider}; "
            "pass its --templates to predict its routes"
        )
    return Layer(evidence.source, values)


def resolve(
    flags: options.SimulationFlags,
    *layers: Layer,
    release: FoundRelease | None = None,
    kserve_installer: str = "",
) -> ResolvedSetup:
    """Apply the layers, of which earlier ones take precedence. Raises CommandError.

    `release` is the detected release of KServe, which applies unless a layer states one.
    `kserve_installer` names what installs KServe in the files. Like a stated release, it selects
    KServe unless a layer says who writes the workloads.
    """
    values: dict[str, Any] = {}
    sources: dict[str, str] = {}
    for layer in reversed(layers):
        for name in _list_overruled(values, layer):
            values.pop(name, None)
        expanded = _expand_setup(layer)
        values.update(expanded)
        sources.update(dict.fromkeys(expanded, layer.source))
    has_evidence = bool(kserve_installer)
    if version := values.get("kserve_release"):
        release = FoundRelease(version.removeprefix("v"), sources["kserve_release"])
        kserve_installer = release.source
    if kserve_installer:
        implied = _imply_kserve(values)
        has_evidence = has_evidence or bool(implied)
        values.update(implied)
        sources.update(dict.fromkeys(implied, kserve_installer))
    release = release or kserve_release.ASSUMED
    deciding = {sources[name] for name in values if name in _INGRESSCTL_FLAGS}

    reconcile, provider = _fill(flags, values), _fill(options.ProviderFlags(), values)
    settings, providers = flag_settings.resolve_settings(reconcile, provider, assume=flags.assume)
    if settings.has_only_rollouts:  # KServe writes the routes, so those are predicted too
        settings = settings.with_setup("kserve").with_rollouts()
    if reconcile.knative_serving:
        settings = knative_serving.enable(settings)
    if values.get("setup") == "kserve":
        settings = settings.with_setup("kserve")
    is_known = not (release.is_assumed or kserve_controller.is_unknown(release.version))
    has_known_kserve = is_known and settings.controller.release is not None
    settings = replace(settings, kserve_release=release.version, has_known_kserve=has_known_kserve)
    ordered = dict.fromkeys((*(layer.source for layer in layers), kserve_installer))
    names = tuple(source for source in ordered if source in deciding)
    candidates = _list_candidates(values)
    return ResolvedSetup(
        reconcile, provider, settings, providers, names, release, candidates, has_evidence
    )


def _list_candidates(values: Mapping[str, Any]) -> tuple[str, ...]:
    if not values.keys().isdisjoint(("setup", "beside", "write")):
        return ()
    if values.get("knative_serving"):
        return ("ingressctl",)
    if not _INGRESSCTL_FLAGS.isdisjoint(values):
        return ("beside", "ingressctl")
    return ("kserve", "beside", "ingressctl")


def _imply_kserve(values: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the flags that follow from KServe's presence, unless ingressctl has the workloads."""
    if "setup" in values or values.get("beside") or "workloads" in values.get("write", ""):
        return {}
    if _INGRESSCTL_FLAGS.isdisjoint(values) and not values.get("knative_serving"):
        return {"setup": "kserve", **_FLAGS_BY_SETUP["kserve"]}
    return {"beside": "kserve"}


def _list_overruled(lower: Mapping[str, Any], layer: Layer) -> tuple[str, ...]:
    """Return the fields of the lower layers that cannot be combined with a layer's own."""
    asks_for_ingressctl = layer.describes_controller or layer.values.get("knative_serving")
    if lower.get("setup") in ("kserve", "rollouts") and asks_for_ingressctl:
        return ("setup", *_INGRESSCTL_FLAGS)
    if layer.values.get("beside"):
        return ("write",)
    if "workloads" in layer.values.get("write", ""):
        return ("beside",)
    return ()


def _expand_setup(layer: Layer) -> dict[str, Any]:
    """Return a layer's values with the flags that its --setup stands for. Raises CommandError."""
    if not (setup := layer.values.get("setup")):
        return dict(layer.values)
    suggestions.require_choice(setup, _FLAGS_BY_SETUP, f"invalid --setup value {setup!r}")
    flags = _FLAGS_BY_SETUP[setup]
    if setup == "beside" and "rollouts" in layer.values.get("write", "").split(","):
        flags = {**flags, "write": _ROUTES_AND_ROLLOUTS}
    for name, implied in flags.items():
        value = layer.values.get(name, implied)
        if set(value.split(",")) != set(implied.split(",")):
            raise CommandError.of(
                f"--setup {setup} conflicts with --{name} {value!r}", "remove one of them"
            )
    return {**layer.values, **flags}


def _fill[G: (options.SimulationFlags, options.ProviderFlags)](
    group: G, values: Mapping[str, Any]
) -> G:
    names = {item.name for item in fields(group)}
    return replace(group, **{name: value for name, value in values.items() if name in names})


def _describe_role(setup: ResolvedSetup) -> str:
    parts = [setup.role]
    if setup.settings.provider:
        parts.append(f"provider {setup.settings.provider}")
    if setup.reconcile_flags.compat != "better" and setup.settings.controller.routes.has_providers:
        parts.append(f"compat {setup.reconcile_flags.compat}")
    return ", ".join(parts)


def report_baseline(before: ResolvedSetup, after: ResolvedSetup, printer: Printer) -> None:
    """Add the baseline's set-up and release to the set-up line, where they differ."""
    parts = []
    if _describe_role(before) != _describe_role(after):
        parts.append(_describe_role(before))
    if before.release.version != after.release.version:
        parts.append(f"KServe {before.release.version}")
    if parts:
        printer.setup_line.add(f"before the change: {', '.join(parts)}")


def report(setup: ResolvedSetup, stated: Container[str], printer: Printer) -> None:
    """Put the set-up, KServe's release and their sources in the set-up line.

    `stated` has the sources that the user wrote. Their settings are repeated only where the
    objects may say otherwise.
    """
    source = f"from {' and '.join(setup.sources)}" if setup.sources else "the default; see --setup"
    line = printer.setup_line
    line.setup = f"{_describe_role(setup)} ({source})"
    line.is_detected = setup.has_evidence
    if setup.settings.has_released_plans:
        line.add("release-rollouts has handed the plans in Knative mode back to KServe")
    line.shows_workloads = "workloads" in setup.settings.write
    if not setup.settings.controller.workloads.varies_by_release:
        return
    release = _describe_release(setup.release, setup.sources)
    if setup.release.is_assumed or not setup.release.source:
        line.assume(release)
    else:
        line.setup += f"; {release}"
        is_unknown = releases.is_too_new(setup.release.version)
        line.is_detected |= is_unknown or setup.release.source not in stated
    if releases.is_too_old(setup.release.version):
        printer.warn(
            f"warning: KServe {setup.release.version} is not checked; the prediction is that "
            f"for {releases.OLDEST.name}, and may be wrong"
        )


def _describe_release(release: FoundRelease, printed: Container[str]) -> str:
    text = f"KServe {release.version}"
    if not release.source:
        return f"{text} (see --kserve-release)"
    if releases.is_too_new(release.version):
        text += f", assumed to act like {releases.NEWEST.name}"
    return text if release.source in printed else f"{text} (from {release.source})"


def warn_of_contradictions(project: Layer, cluster: Layer, printer: Printer) -> None:
    """Warn if the project file describes another controller than the cluster has."""
    for declared, found in _iter_contradictions(project, cluster):
        printer.warn(
            f"warning: {project.source} declares {declared}, but the cluster has {found} "
            f"(from {cluster.source}); correct the file, or check the context"
        )


def warn_of_other_release(project: Layer, running: FoundRelease | None, printer: Printer) -> None:
    """Warn if the project file names a release that acts differently from the running one."""
    declared = project.values.get("kserve_release")
    if declared and running and releases.find(declared) != releases.find(running.version):
        printer.warn(
            f"warning: {project.source} declares KServe {declared}, but the cluster has "
            f"{running.version} (from {running.source}); correct the file, or check the context"
        )


def _iter_contradictions(project: Layer, cluster: Layer) -> Iterator[tuple[str, str]]:
    if not project.describes_controller:
        return
    # The providers are compared by name, because one from --templates cannot be loaded here.
    layers = [_omit_provider(layer) for layer in (project, cluster)]
    declared = resolve(options.SimulationFlags(), *layers)
    found = resolve(options.SimulationFlags(), layers[1])
    if declared.role != found.role:
        yield declared.role, found.role
        return
    if "compat" in cluster.values and declared.settings.compat != found.settings.compat:
        yield f"compat {project.values['compat']}", f"compat {cluster.values['compat']}"
    in_file, installed = project.values.get("provider"), cluster.values.get("provider")
    if in_file and installed and in_file != installed:
        yield f"provider {in_file}", f"provider {installed}"


def _omit_provider(layer: Layer) -> Layer:
    return replace(layer, values={**layer.values, "provider": "", "templates": ""})
