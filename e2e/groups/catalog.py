"""Assign each cluster test to one group.

A test belongs to the first group that matches it. Each folder's own group comes after those that
take some of its modules, so a new module needs no entry. Split a group before it takes 30 minutes.
"""

import fnmatch
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

from e2e.groups import needs

TESTS = Path(__file__).resolve().parents[1] / "tests"


@dataclass(frozen=True, slots=True)
class Group:
    """Tests that one make target runs in turn."""

    name: str
    patterns: tuple[str, ...]
    """Globs for the modules' paths below `TESTS`."""
    prepare: Callable[[], None] = needs.prepare_gateways
    layers: tuple[str, ...] = ()
    """If set, the group has only the tests that run on these of their modules' `LAYERS`."""
    repeats: Group | None = None
    """If set, the group runs that one's tests again, with other releases."""
    is_oldest: bool = False
    """Whether those are the oldest supported ones, and not the next release of KServe."""

    def has_module(self, path: Path) -> bool:
        """Return whether a pattern matches the module, which an earlier group may have taken."""
        name = f"{path.parent.name}/{path.name}"
        return any(fnmatch.fnmatchcase(name, pattern) for pattern in self.patterns)


_CONFORMANCE = (("conformance/*",), needs.prepare_conformance)
_DOMAINS = ("history/test_domain_moves.py",)
_UPGRADES = (
    "install/test_install_upgrade.py",
    "history/test_history_upgrade.py",
    "history/test_upgrade_callers.py",
)
_HISTORY = ("history/test_history.py",)
_MAIN = Group("e2e", ("main/*",), needs.prepare_main)
_KSERVE_HISTORY = Group(
    "e2e-kserve-history", ("history/test_history_kserve.py",), needs.prepare_kserve
)
_DEPLOYERS = ("install/test_argo_cd.py", "install/test_flux.py")
_KSERVE_GUIDES = ("install/test_tutorial.py", "install/test_canary_guide.py")

GROUPS = (
    _MAIN,
    replace(_MAIN, name="e2e-oldest", repeats=_MAIN, is_oldest=True),
    _KSERVE_HISTORY,
    replace(_KSERVE_HISTORY, name="e2e-kserve-history-next", repeats=_KSERVE_HISTORY),
    Group("e2e-kserve", _KSERVE_GUIDES, needs.prepare_kserve),
    Group("e2e-kserve-kourier", ("install/test_kourier_*",), needs.prepare_kourier),
    Group("e2e-deployers", _DEPLOYERS, needs.prepare_deployers),
    Group("e2e-kserve-rollouts", ("history/test_history_kserve_*",), needs.prepare_kserve),
    Group("e2e-kserve-upgrade", ("history/test_upgrade_kserve*",), needs.prepare_kserve),
    Group("e2e-kserve-to-next", ("history/test_next_kserve.py",), needs.prepare_next_kserve),
    Group("e2e-callers", ("callers/*_alone.py",)),
    Group("e2e-kserve-standard", ("callers/test_standard_*",), needs.prepare_kserve_standard),
    Group("e2e-kserve-callers", ("callers/*",), needs.prepare_kserve_sdk),
    Group("e2e-chart", ("chart/*", "validation/*")),
    Group("e2e-cases", ("controller/test_replay.py",)),
    Group("e2e-cases-field", ("controller/test_field.py",)),
    Group("e2e-controller", ("controller/*", "migration/*")),
    Group("e2e-cli", ("cli/*", "explain/*")),
    Group("e2e-second-hop", ("gateways/test_second_hop_*", "gateways/test_gateway_choice.py")),
    Group("e2e-gateways", ("gateways/*",)),
    Group("e2e-mesh", ("install/test_istio_mesh.py", "install/test_kubeflow.py")),
    Group("e2e-upgrade", _UPGRADES),
    Group("e2e-install", ("install/*",)),
    Group("e2e-pins", ("knative/test_pinned_*", "history/test_upgrade_quota.py")),
    Group("e2e-knative", ("knative/*",)),
    Group("e2e-serving", ("serving/*",)),
    Group("e2e-rollouts-envoy-gateway", ("rollouts/*_envoy_gateway.py",)),
    Group("e2e-rollouts", ("rollouts/*",)),
    Group("e2e-load", ("load/*",)),
    Group("e2e-llama", ("inference/test_llama.py",), needs.prepare_llama),
    Group("e2e-inference", ("inference/*",), needs.prepare_inference),
    Group("e2e-moves-istio", ("history/test_moves.py",), layers=("istio",)),
    Group("e2e-moves", ("history/test_move*",)),
    Group("e2e-domains-istio", _DOMAINS, layers=("istio",)),
    Group("e2e-domains", _DOMAINS),
    Group("e2e-history-envoy", _HISTORY, layers=("envoy",)),
    Group("e2e-history-envoy-gateway", _HISTORY, layers=("envoy_gateway",)),
    Group("e2e-history-kubeflow", _HISTORY, layers=("kubeflow",)),
    Group("e2e-history-contour", _HISTORY, layers=("contour",)),
    Group("e2e-history", ("history/*",)),
    Group("e2e-conformance-istio", *_CONFORMANCE, layers=("istio",)),
    Group("e2e-conformance-gateway-api", *_CONFORMANCE, layers=("gateway_api",)),
    Group("e2e-conformance-envoy-gateway", *_CONFORMANCE, layers=("envoy_gateway",)),
    Group("e2e-conformance-contour", *_CONFORMANCE, layers=("contour",)),
    Group("e2e-conformance", *_CONFORMANCE),
    Group("e2e-node-upgrade", ("node/test_node_upgrade*",), needs.prepare_node_upgrades),
    Group(
        "e2e-node-restore",
        ("node/test_node_restore.py", "node/test_node_releases.py"),
        needs.prepare_node,
    ),
    Group(
        "e2e-node-production",
        ("node/test_node_production.py", "node/test_node_incidents.py"),
        needs.prepare_node,
    ),
    Group("e2e-node", ("node/*",), needs.prepare_node),
    Group("e2e-harness", ("harness/*",)),
)
BY_NAME = {group.name: group for group in GROUPS}


def find_group(module: Path, layer: str = "") -> Group | None:
    """Return the group of a module's tests on a layer."""
    for group in GROUPS:
        if group.has_module(module) and (not group.layers or layer in group.layers):
            return group
    return None


def list_modules(group: Group) -> list[Path]:
    """Return the modules that have tests of a group."""
    group = group.repeats or group
    return [
        module
        for module in sorted(TESTS.glob("*/test_*.py"))
        if any(find_group(module, layer) == group for layer in group.layers or ("",))
    ]
