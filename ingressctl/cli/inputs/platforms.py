"""Decide which controllers run before a change, and which run after it.

A *platform* is a release of KServe, together with the set-up and the settings of ingressctl. The
baseline's platform is in the first of these states that applies (`_find_baseline`):

    State       Evidence                                     Set-up
    detected    The objects of a cluster, or of its dump     The one that they show
    declared    The baseline's files install ingressctl      That of its flags or chart values
    KServe      The files of either side install KServe      KServe alone
    unknown     None                                         The default

Its release is the first known one of: the running controller's, the one that the baseline installs,
the one that the input installs, and the one that the stored objects suggest. So a first
installation of KServe is no upgrade.

The input changes that platform by one or both of two transitions:

    Transition            The input installs                     Effect
    _replace_ingressctl   ingressctl with other settings         They replace the former ones
    _upgrade_kserve       A release that acts differently        It replaces the installed one

States and transitions are layers of flag values, which `controller_setup.resolve` combines. The
command line comes first, because it applies to both sides. The transitions follow, then the project
file, which describes the baseline, and last the baseline's own evidence. `list_differences` gives
the simulation of the baseline the settings that the transitions have changed.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.kserve import kserve_controller
from ingressctl.api.records import Record, replace
from ingressctl.cli.inputs import controller_setup
from ingressctl.cli.inputs.controller_setup import Layer, ResolvedSetup
from ingressctl.cli.output.console import Printer
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.installation import InstalledController
from ingressctl.plan.installation import controllers, kserve_release, setup_detection
from ingressctl.plan.installation.declared import DeclaredControllers
from ingressctl.plan.installation.kserve_release import FoundRelease
from ingressctl.plan.installation.setup_detection import Evidence
from ingressctl.reconcile.resources import rbac

_PLATFORM_FIELDS = (
    *("beside_kserve", "kserve_alone", "kserve_release", "lacks_aliases"),
    *("compat", "has_second_hop", "has_gateway_sidecar", "ingress_classes", "provider"),
)
"""The fields of `Settings` that can differ between the two sides."""


class _Platform(Record):
    """The known facts about the controllers on one side of a change."""

    layers: tuple[Layer, ...]
    """The flag values below those of the command line, in order of precedence."""
    release: FoundRelease | None
    evidence: tuple[Evidence, ...] = ()
    """The signs of which controller runs the services, starting with those of the baseline."""
    kserve_installer: str = ""
    """The object that installs KServe in the files, if nothing else shows a set-up."""


class Resolver(Record):
    """Resolves both set-ups. `stated` is the set-up of the flags and the project file alone."""

    stated: ResolvedSetup
    flags: Layer
    project: Layer
    printer: Printer
    has_knative_ingresses: bool
    """Whether the input has KIngresses."""

    def resolve(
        self, base: Snapshot, old: DeclaredControllers, new: DeclaredControllers
    ) -> tuple[ResolvedSetup, ResolvedSetup]:
        """Return the set-ups before and after the change. Raises CommandError.

        `old` is what the baseline's files install, and `new` is what the input installs.
        """
        before = self._find_baseline(base, old, new)
        after = _upgrade_kserve(self._replace_ingressctl(before, new.ingressctl), new.kserve)
        setup = self._apply(before)
        return setup, setup if after is before else self._apply(after)

    def _find_baseline(
        self, base: Snapshot, old: DeclaredControllers, new: DeclaredControllers
    ) -> _Platform:
        """Return the platform before the change, and warn if the project file contradicts it."""
        running = kserve_release.read_running(base)
        controller_setup.warn_of_other_release(self.project, running, self.printer)
        known = running or _get_if_known(old.kserve) or _get_if_known(new.kserve)
        platform = _Platform((self.project,), known or kserve_release.infer(base))

        detected = setup_detection.detect(base)
        if evidence := detected or old.ingressctl:
            layer = self._to_layer(evidence)
            if detected:
                controller_setup.warn_of_contradictions(self.project, layer, self.printer)
            return replace(platform, layers=(self.project, layer), evidence=(evidence,))
        kserve = old.kserve or new.kserve
        return replace(platform, kserve_installer=kserve.source) if kserve else platform

    def _replace_ingressctl(self, platform: _Platform, new: Evidence | None) -> _Platform:
        if new is None or _identify(new) in ((), *map(_identify, platform.evidence)):
            return platform
        # What the new controller leaves unset must not be inherited from the former one.
        layer = self._to_layer(new)
        layer = replace(layer, values={"setup": "routes", "provider": "", **layer.values})
        return replace(
            platform, layers=(layer, *platform.layers), evidence=(*platform.evidence, new)
        )

    def _to_layer(self, evidence: Evidence) -> Layer:
        return controller_setup.read_cluster(evidence, self.stated.providers, self.printer)

    def _apply(self, platform: _Platform) -> ResolvedSetup:
        """Resolve the layers, and add the controller's settings that the CLI has no flags for."""
        setup = controller_setup.resolve(
            self.stated.reconcile_flags,
            self.flags,
            *platform.layers,
            release=platform.release,
            kserve_installer=platform.kserve_installer,
        )
        settings = setup.settings
        for controller in (item.controller for item in platform.evidence if item.controller):
            if settings.controller.routes.has_providers:
                settings = controllers.adopt_run_flags(settings, controller)
            elif setup_detection.steers_revisions(controller):
                has_aliases = controller.providers and controller.compat != "kserve"
                settings = replace(settings, lacks_aliases=not has_aliases)
            if not self._previews_network_layer(setup, controller):
                settings = replace(settings, ingress_classes=controller.ingress_classes)
        if any(item.has_released_plans for item in platform.evidence):
            settings = replace(settings, has_released_plans=True)
        has_evidence = setup.has_evidence or bool(platform.evidence)
        return replace(setup, settings=settings, has_evidence=has_evidence)

    def _previews_network_layer(
        self, setup: ResolvedSetup, controller: InstalledController
    ) -> bool:
        """Return whether the command asks how ingressctl would serve more Knative classes."""
        if setup.reconcile_flags.knative_serving and not controller.ingress_classes:
            return True
        has_other_provider = setup.settings.provider not in ("", controller.provider)
        return has_other_provider or self.has_knative_ingresses


def list_differences(before: Settings, after: Settings) -> Mapping[str, Any]:
    """Return the baseline's value of each setting that the change replaces."""
    if "workloads" in after.write:  # the baseline needs whole workloads to compare with
        before = before.with_workloads()
    old = {name: getattr(before, name) for name in _PLATFORM_FIELDS}
    return {name: value for name, value in old.items() if value != getattr(after, name)}


def _get_if_known(release: FoundRelease | None) -> FoundRelease | None:
    return release if release and not release.is_assumed else None


def _upgrade_kserve(platform: _Platform, declared: FoundRelease | None) -> _Platform:
    old, new = platform.release, _get_if_known(declared)
    if not (old and new and kserve_controller.is_upgrade(old.version, new.version)):
        return platform
    layer = Layer(new.source, {"kserve_release": new.version})
    return replace(platform, layers=(layer, *platform.layers))


def _identify(evidence: Evidence) -> tuple[object, ...]:
    """Return the settings of an ingressctl controller that a prediction follows, if known."""
    if evidence.controller is None:
        return ()
    controller = evidence.controller
    return (
        evidence.setup,
        evidence.has_rollouts,
        controller.provider,
        controller.compat,
        controller.kserve_release,
        controller.ingress_classes,
        rbac.SECOND_HOP in controller.features,
    )
