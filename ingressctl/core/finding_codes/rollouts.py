"""Findings IC7xxx: rollouts and risky changes."""

from __future__ import annotations

from ingressctl.core.finding_codes import codes
from ingressctl.core.finding_codes.definition import FindingDefinition

DEFINITIONS = (
    FindingDefinition(
        codes.RECONCILIATION_PAUSED,
        "info",
        "reconciliation paused",
        "{object} has the annotation ingressctl.dev/paused, so no changes are applied for it",
        "remove the annotation to resume",
    ),
    FindingDefinition(
        codes.FIELD_MANAGER_CONFLICT,
        "warning",
        "field manager conflict",
        "{manager} keeps changing {fields} of {object}; pausing writes to it for {seconds} s",
        "stop the other manager from changing these fields, or annotate the object with "
        "ingressctl.dev/paused",
    ),
    FindingDefinition(
        codes.STORED_OBJECT_DIFFERS,
        "warning",
        "stored object differs from the applied one",
        "the API server stored {object} with different values than were applied: {fields}",
        "check for a mutating admission webhook that changes these fields",
    ),
    FindingDefinition(
        codes.WRITE_REJECTED,
        "error",
        "write rejected",
        "the API server rejected {object}: {text}",
        "fix the reported problem; the write is retried automatically",
    ),
    FindingDefinition(
        codes.MASS_CHANGE_HELD,
        "warning",
        "mass change held",
        "the controller in namespace {installation} is holding a change that would remove served "
        "hosts from many services; the hosts are still served",
        "revert the change, or approve it with: {command}",
    ),
    FindingDefinition(
        codes.ROLLOUT_PLAN_IGNORED,
        "warning",
        "rollout plan ignored",
        "the rollout plan has no effect, because another controller splits the traffic in {mode} "
        "mode",
        "use Standard mode, or Knative mode with --write routes,workloads",
    ),
    FindingDefinition(
        codes.STABLE_REVISION_NOT_RESTORED,
        "warning",
        "stable revision not restored",
        "{revision} of the {component} was not restored, so {effect}",
        "restore the Revision, or put the model that should serve in the spec and remove "
        "canaryTrafficPercent or the rollout plan",
    ),
    FindingDefinition(
        codes.GATE_WITHOUT_METRICS,
        "warning",
        "rollout gate cannot measure the canary",
        "gate {gate} cannot measure the canary: {problem}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.ABANDONED_REVISION_GAINS_TRAFFIC,
        "warning",
        "abandoned revision gains traffic",
        "revision {revision} was never rolled out, but gets {percent}% of the traffic until the "
        "new revision is ready",
        "set canaryTrafficPercent to 0 until the new revision is ready, or let ingressctl manage "
        "the workloads with --compat better",
    ),
    FindingDefinition(
        codes.GRACE_PERIOD_CUTS_REQUESTS,
        "warning",
        "grace period cuts requests",
        "this change replaces pods of the {component}, which are killed after {grace} s, although "
        "a request may take {timeout} s",
        "set terminationGracePeriodSeconds above {timeout}; it protects the pods that replace "
        "these, so make that change when no long request is running",
    ),
    FindingDefinition(
        codes.PORT_CHANGE_FAILS_REQUESTS,
        "warning",
        "port change fails requests",
        "requests to Service {name} may fail while its pods are replaced, because {cause}",
        "let any running update finish and keep the port's name, or move the traffic to a canary "
        "with the new port and promote it by name",
    ),
)
