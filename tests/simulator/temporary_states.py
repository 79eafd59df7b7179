"""How to reach each temporary state of the controller, and how to recognize it.

docs/development/architecture.md lists the states. A history edits the service during each.
"""

import json
import re
from collections.abc import Callable
from itertools import product
from pathlib import Path
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Ref, annotations_of, labels_of
from ingressctl.core.kinds import DEPLOYMENT, HTTP_ROUTE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.routing.stages import INACTIVE_HEADER
from ingressctl.core.status import conditions, route_record
from ingressctl.sources.kserve.inferenceservice.status import saved_revisions
from tests.simulator import installations
from tests.simulator.manifests import KNATIVE_LABEL, PLAN_WEIGHTS
from tests.simulator.steps import CALL_TAG, EDITS, REVERT, Step

PAGE = Path(__file__).parents[2] / "docs/development/architecture.md"


class Stored:
    """Reads the stored objects of the service."""

    def __init__(self, cluster, names):
        self.cluster, self.names = cluster, names

    @property
    def service(self):
        return self.cluster.api.objects[self.names.service]

    @property
    def status(self):
        return get_mapping(self.service, "status")

    @property
    def targets(self):
        """The traffic block of the predictor's Knative Service."""
        return list_items(self.get(KNATIVE_SERVICE, "predictor").get("spec"), "traffic")

    @property
    def canary(self):
        """The status of the Standard-mode canary."""
        return next(iter(list_items(self.status, "canaryStatuses")), {})

    def get(self, kind, suffix):
        ref = Ref(*kind, self.names.namespace, f"{self.names.name}-{suffix}")
        return self.cluster.api.objects.get(ref, {})

    def has_idle_tag(self, tag):
        return any(item.get("tag") == tag and not item["percent"] for item in self.targets)

    def has_reason(self, kind, reason):
        return conditions.get_reason(self.status, kind) == reason

    def is_deletion_deferred(self):
        return self.has_reason(conditions.TRAFFIC_SETTLED, "WaitingForGateway")

    def is_starting(self):
        return bool(self.cluster.pods.starting)

    def runs(self, suffix, version):
        return f'"{version}"' in json.dumps(self.get(DEPLOYMENT, suffix).get("spec"))

    def has_host_in(self, domain):
        return any(host.endswith(domain) for host in self.cluster.network.list_loaded_hosts())

    def has_inactive_rule(self):
        routes = self.cluster.api.list_kind(HTTP_ROUTE)
        rules = (rule for route in routes for rule in route["spec"]["rules"])
        return any(INACTIVE_HEADER in str(rule) and "backendRefs" in rule for rule in rules)

    def is_router_updating(self):
        status = get_mapping(self.cluster.api.objects[self.names.graph], "status")
        return conditions.get_reason(status, "RouterReady") == "RouterUpdating"


class State(NamedTuple):
    """The last of `steps` causes the state. `first` has fields of the first manifest."""

    modes: tuple[str, ...]
    steps: tuple[Step, ...]
    is_active: Callable[[Stored], object]
    first: dict = {}  # noqa: RUF012 - never changed
    gateways: tuple[str, ...] = tuple(installations.BY_NAME)


_STANDARD, _KNATIVE, _BOTH = ("Standard",), ("Knative",), ("Standard", "Knative")
_WITH_HOP = ("istio", "envoy_gateway", "gateway_api")
_TAGS = {"has_tags": True}
_SLOW = 2
_CANARY_AT_10, _CANARY_AT_50, _SLOW_CANARY_AT_90 = (Step("canary", number) for number in (0, 1, 3))

BY_NAME = {
    "Starting model": State(_BOTH, (Step("model", _SLOW),), Stored.is_starting),
    "Starting canary": State(_BOTH, (_SLOW_CANARY_AT_90,), Stored.is_starting),
    "Starting component": State(_BOTH, (Step("transformer", _SLOW),), Stored.is_starting),
    "Removed component": State(
        _BOTH,
        (Step("transformer", _SLOW),),
        Stored.is_deletion_deferred,
        {"transformer": "t1", "graph_timeout": 1},
    ),
    "Router update": State(
        _BOTH, (Step("graph", _SLOW),), Stored.is_router_updating, {"graph_timeout": 1}
    ),
    "Rollout step": State(
        _BOTH,
        (Step("plan"),),
        lambda stored: (
            PLAN_WEIGHTS[0]
            in (stored.canary.get("trafficPercent"), *(item["percent"] for item in stored.targets))
        ),
    ),
    "Comparison": State(_BOTH, (Step("comparison"),), lambda stored: stored.cluster.compared),
    "Stopping": State(_BOTH, (_CANARY_AT_10, Step("stop")), Stored.is_deletion_deferred),
    "Former host": State(
        _BOTH, (Step("domain"),), lambda stored: stored.has_host_in(stored.names.other_domain)
    ),
    "Closing": State(
        _BOTH,
        (Step("keys"),),
        lambda stored: conditions.get_status(stored.status, "Ready") != "True",
        gateways=_WITH_HOP,
    ),
    "Leaving the second hop": State(
        _BOTH,
        (Step("keys"),),
        lambda stored: stored.cluster.is_quiet and route_record.read(stored.service),
        {"has_keys": True},
        _WITH_HOP,
    ),
    "Staged route": State(
        _BOTH, (Step("explainer"),), Stored.has_inactive_rule, gateways=("envoy_gateway",)
    ),
    "Held split": State(
        _KNATIVE,
        (_CANARY_AT_10, _SLOW_CANARY_AT_90),
        lambda stored: not stored.targets[0]["percent"],
    ),
    "Removed tag": State(
        _KNATIVE, (Step("tags"),), lambda stored: stored.has_idle_tag("latest"), _TAGS
    ),
    "Called tag": State(
        _KNATIVE,
        (Step(CALL_TAG), Step("tags")),
        lambda stored: stored.cluster.is_quiet and stored.has_idle_tag("latest"),
        _TAGS,
    ),
    "Ended canary": State(
        _KNATIVE,
        (_CANARY_AT_10, Step("promote")),
        lambda stored: stored.has_idle_tag("prev"),
        _TAGS,
    ),
    "Saved revision": State(
        _KNATIVE,
        (_CANARY_AT_10, Step("stop"), Step("stop")),
        lambda stored: stored.targets and saved_revisions.read(stored.status),
    ),
    "Closing label": State(
        _KNATIVE,
        (Step("pause"), Step("component-visibility")),
        lambda stored: KNATIVE_LABEL in labels_of(stored.get(KNATIVE_SERVICE, "predictor")),
        {"transformer": "t1"},
    ),
    "Closed host": State(
        _KNATIVE,
        (Step("pause"), Step("component-visibility")),
        lambda stored: stored.cluster.is_quiet,
        {"transformer": "t1", "gateways": (installations.PUBLIC_GATEWAY,)},
        _WITH_HOP,
    ),
    "Promoted canary": State(_STANDARD, (_SLOW_CANARY_AT_90, Step("promote")), Stored.is_starting),
    "Former predictor": State(
        _STANDARD, (_CANARY_AT_50, Step("promote-with-name")), Stored.is_deletion_deferred
    ),
    "Removed canary": State(
        _STANDARD, (_CANARY_AT_50, Step("remove-canary")), Stored.is_deletion_deferred
    ),
    "Held weight": State(_STANDARD, (_CANARY_AT_10, _SLOW_CANARY_AT_90), Stored.is_starting),
    "Held template": State(
        _STANDARD,
        (_SLOW_CANARY_AT_90, _CANARY_AT_10),
        lambda stored: (
            stored.canary["trafficPercent"] == 10 and stored.runs("blue-predictor", "v3")
        ),
    ),
    "Held replicas": State(
        _STANDARD,
        (_CANARY_AT_10, Step("weight", 3)),
        lambda stored: stored.canary["trafficPercent"] == 90,
    ),
    "Untested alias": State(
        _STANDARD,
        (_CANARY_AT_10,),
        lambda stored: "Pending" in str(annotations_of(stored.get(SERVICE, "incluster"))),
    ),
    "Port change": State(_STANDARD, (Step("port", _SLOW),), Stored.is_starting),
}


def list_documented():
    """Return the first column of the section's tables, up to the states that are not simulated."""
    section = PAGE.read_text().partition("\n## Temporary states\n")[2]
    simulated = section.partition("### States that other tests cover")[0]
    return [
        name for name in re.findall(r"^\| (.+?) \|", simulated, re.MULTILINE) if name != "State"
    ]


INTERRUPTIONS = tuple(product(list_documented(), (*EDITS, REVERT)))
"""Each pair of a temporary state and the edit that interrupts it."""
