"""The edits that a user makes, and the faults that happen meanwhile.

Every step is valid in every state, so that any step can be dropped to shrink a history.
"""

from dataclasses import replace
from functools import partial
from random import Random
from typing import NamedTuple

from tests.simulator.comparisons import WRONG
from tests.simulator.installations import PUBLIC_GATEWAY, STAFF_GATEWAY
from tests.simulator.manifests import KNATIVE_LABEL, KSERVE_LABEL, Model
from tests.simulator.pods import DEFAULT_PORT, NEVER

GATEWAYS, CALL_TAG = "gateways", "call-tag"
SETTLED = -1.0
"""The pause of a step that lasts until the cluster has settled."""
SLOW_SECONDS = 20


class Step(NamedTuple):
    """An edit or a fault, and the seconds until the next step. `number` varies what it does.

    With `until`, the pause begins once the cluster is in that temporary state.
    """

    name: str
    number: int = 0
    pause: float = SETTLED
    until: str = ""

    @property
    def start_seconds(self):
        """How long a version that the step adds takes to start. Routers always start in the end."""
        return (0, 0, SLOW_SECONDS, SLOW_SECONDS, NEVER)[self.number % 5]

    @property
    def percent(self):
        return (10, 50, 0, 90, 10, 50, 100)[self.number % 7]


def _add_canary(desired, step, version):
    names = [name for name in ("blue", "green") if name != desired.stable.name]
    canary = Model(version, names[step.number % 3 % len(names)], desired.stable.port)
    return replace(desired, canary=canary, percent=step.percent, has_plan=False)


def _add_plan(desired, step, version):
    added = _add_canary(desired, step, version)
    return replace(added, percent=0, has_plan=True, has_comparison=False)


def _add_compared_plan(desired, step, version):
    version += WRONG if step.number % 2 else ""
    return replace(_add_plan(desired, step, version), has_comparison=True)


def _set_weight(desired, step, version):
    return replace(desired, percent=step.percent, has_plan=False) if desired.canary else desired


def _remove_canary(desired, step, version):
    return replace(desired, canary=None, percent=0, has_plan=False)


def _promote(desired, step, version):
    model = (desired.canary or desired.stable)._replace(name=desired.stable.name)
    return replace(_remove_canary(desired, step, version), stable=model)


def _promote_with_name(desired, step, version):
    return replace(_remove_canary(desired, step, version), stable=desired.canary or desired.stable)


def _replace_model(desired, step, version):
    if desired.mode == "Knative":
        desired = _remove_canary(desired, step, version)
    return replace(desired, stable=desired.stable._replace(version=version))


def _change_port(desired, step, version):
    desired = _replace_model(desired, step, version)
    port = 9000 if desired.stable.port == DEFAULT_PORT else DEFAULT_PORT
    return replace(desired, stable=desired.stable._replace(port=port))


def _toggle_component(name, desired, step, version):
    return replace(desired, **{name: "" if getattr(desired, name) else version})


def _toggle(name, desired, step, version):
    return replace(desired, **{name: not getattr(desired, name)})


def _edit_graph(desired, step, version):
    is_removed = desired.graph_timeout and step.number % 4 == 3
    return replace(desired, graph_timeout=0 if is_removed else desired.graph_timeout + 1)


def _change_domain(desired, step, version):
    domain = desired.names.other_domain if desired.domain == "example.com" else "example.com"
    return replace(desired, domain=domain)


def _select_gateways(desired, step, version):
    choices = ((STAFF_GATEWAY,), (PUBLIC_GATEWAY, STAFF_GATEWAY), (), (PUBLIC_GATEWAY,))
    others = [choice for choice in choices if choice != desired.gateways]
    return replace(desired, gateways=others[step.number % len(others)])


def _toggle_visibility(desired, step, version):
    label = (KSERVE_LABEL, KNATIVE_LABEL)[step.number % 2]
    return replace(desired, is_private=not desired.is_private, label=label)


def _toggle_component_visibility(desired, step, version):
    if desired.mode == "Standard":  # only Knative Services have their own visibility
        return _toggle_visibility(desired, step, version)
    component = ("predictor", "predictor", "transformer", "explainer")[step.number % 4]
    return replace(desired, private_component="" if desired.private_component else component)


def _toggle_sign(desired, step, version):
    return replace(desired, sign="" if desired.sign else step.name)


def _toggle_graph_exposure(desired, step, version):
    is_exposed = not desired.is_graph_exposed
    return replace(desired, is_graph_exposed=is_exposed, graph_timeout=desired.graph_timeout or 1)


def _toggle_graph_target(desired, step, version):
    component = "transformer" if desired.transformer else "predictor"
    target = "" if desired.graph_target else component
    return replace(desired, graph_target=target, graph_timeout=desired.graph_timeout or 1)


def _call_tag(desired, step, version):
    if desired.mode == "Standard" or not desired.has_tags:
        return desired
    return replace(desired, graph_target="tag", graph_timeout=desired.graph_timeout or 1)


def _toggle_obstacle(desired, step, version):
    return replace(desired, obstacle="" if desired.obstacle else step.name)


def _edit_several(desired, step, version):
    """Swap one protection for the other, and change the workloads in the same edit."""
    other = EDITS[("model", "transformer", "canary")[step.number % 3]]
    swapped = replace(desired, has_keys=not desired.has_keys, is_private=desired.has_keys)
    return other(swapped, step, version)


OBSTACLES = ("pause", "invalid-spec", "no-runtime")

EDITS = {
    "canary": _add_canary,
    "plan": _add_plan,
    "comparison": _add_compared_plan,
    "weight": _set_weight,
    "remove-canary": _remove_canary,
    "promote": _promote,
    "promote-with-name": _promote_with_name,
    "model": _replace_model,
    "port": _change_port,
    "transformer": partial(_toggle_component, "transformer"),
    "explainer": partial(_toggle_component, "explainer"),
    "graph": _edit_graph,
    "tags": partial(_toggle, "has_tags"),
    "mapping": partial(_toggle, "has_mapping"),
    "keys": partial(_toggle, "has_keys"),
    "visibility": _toggle_visibility,
    "component-visibility": _toggle_component_visibility,
    "tag-visibility": partial(_toggle, "has_private_tag"),
    "service-url": _toggle_graph_target,
    "graph-exposure": _toggle_graph_exposure,
    "misspelled-label": _toggle_sign,
    "enable-auth": _toggle_sign,
    "several": _edit_several,
    **dict.fromkeys(OBSTACLES, _toggle_obstacle),
    "domain": _change_domain,
    GATEWAYS: _select_gateways,
    "delete": partial(_toggle, "is_deleted"),
    "stop": partial(_toggle, "is_stopped"),
    CALL_TAG: _call_tag,
}
"""Functions from the desired state, the step and a new version's name to the next state."""

REVERT = "revert"
FAULTS = (
    "crash",
    "gateway-outage",
    "failed-writes",
    "rejected-routes",
    "denied-writes",
    "lost-config",
)

_PRIVACY_WEIGHTS = {
    **dict.fromkeys(OBSTACLES, 4),
    "component-visibility": 8,
    "tag-visibility": 6,
    "service-url": 6,
    "graph-exposure": 10,
    "misspelled-label": 4,
    "enable-auth": 4,
    "several": 12,
    "denied-writes": 10,
    "lost-config": 4,
}
"""The steps that only histories about privacy take, since many suspend the other invariants."""

_WEIGHTS = dict.fromkeys((*EDITS, *FAULTS), 2) | {
    **dict.fromkeys(_PRIVACY_WEIGHTS, 0),
    REVERT: 7,
    "canary": 6,
    "weight": 3,
    "promote": 3,
    "transformer": 3,
    "plan": 0.5,
    "comparison": 0.5,
    "explainer": 1,
    "visibility": 1,
    "domain": 1,
    "delete": 0.5,
    "stop": 0.5,
    GATEWAYS: 0,  # it needs a provider with several gateways, so test_gateway_moves.py adds it
    CALL_TAG: 0,  # it leads to a temporary state
}


def draw(random: Random, count: int, *, is_about_privacy=False):
    """Return random steps. Half of them are followed by the next one before they have settled."""
    weights = _WEIGHTS
    if is_about_privacy:
        weights = _WEIGHTS | _PRIVACY_WEIGHTS | {"visibility": 14, "keys": 6, "transformer": 8}
    names = random.choices(list(weights), list(weights.values()), k=count)
    return [Step(name, random.randrange(420), _draw_pause(random, name)) for name in names]


def _draw_pause(random, name):
    if name not in FAULTS and random.random() < 0.5:
        return SETTLED
    return round(random.uniform(0, random.choice((0.1, 3, 10, 25))), 2)
