"""Findings IC7xxx: rollouts and risky changes."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

RECONCILIATION_PAUSED = define(
    "IC7101",
    "info",
    "reconciliation paused",
    "{object} has the annotation ingressctl.dev/paused, so no changes are applied for it",
    "remove the annotation to resume",
)

FIELD_MANAGER_CONFLICT = define(
    "IC7102",
    "warning",
    "field manager conflict",
    "{manager} keeps changing {fields} of {object}; pausing writes to it for {seconds} s",
    "stop the other manager from changing these fields, or annotate the object with "
    "ingressctl.dev/paused",
)

STORED_OBJECT_DIFFERS = define(
    "IC7103",
    "warning",
    "stored object differs from the applied one",
    "the API server stored {object} with different values than were applied: {fields}",
    "check for a mutating admission webhook that changes these fields",
)

WRITE_REJECTED = define(
    "IC7104",
    "error",
    "write rejected",
    "the API server rejected {object}: {text}",
    "fix the reported problem; the write is retried automatically",
)

MASS_CHANGE_HELD = define(
    "IC7150",
    "warning",
    "mass change held",
    "the controller in namespace {installation} is holding a change that would remove served "
    "hosts from many services; the hosts are still served",
    "revert the change, or approve it with: {command}",
)

ROLLOUT_PLAN_IGNORED = define(
    "IC7201",
    "warning",
    "rollout plan ignored",
    "the rollout plan has no effect, because another controller splits the traffic in {mode} mode",
    "use Standard mode, or Knative mode with --write routes,workloads",
)

STABLE_REVISION_NOT_RESTORED = define(
    "IC7202",
    "warning",
    "stable revision not restored",
    "{revision} of the {component} was not restored, so {effect}",
    "restore the Revision, or put the model that should serve in the spec and remove "
    "canaryTrafficPercent or the rollout plan",
)

GATE_WITHOUT_METRICS = define(
    "IC7203",
    "warning",
    "rollout gate cannot measure the canary",
    "gate {gate} cannot measure the canary: {problem}",
    "{remedy}",
)

ABANDONED_REVISION_GAINS_TRAFFIC = define(
    "IC7290",
    "warning",
    "abandoned revision gains traffic",
    "revision {revision} was never rolled out, but gets {percent}% of the traffic until the "
    "new revision is ready",
    "set canaryTrafficPercent to 0 until the new revision is ready, or let ingressctl manage "
    "the workloads with --compat better",
)

GRACE_PERIOD_CUTS_REQUESTS = define(
    "IC7291",
    "warning",
    "grace period cuts requests",
    "this change replaces pods of the {component}, which are killed after {grace} s, although "
    "a request may take {timeout} s",
    "set terminationGracePeriodSeconds above {timeout}; it protects the pods that replace "
    "these, so make that change when no long request is running",
)

PORT_CHANGE_FAILS_REQUESTS = define(
    "IC7292",
    "warning",
    "port change fails requests",
    "requests to Service {name} may fail while its pods are replaced, because {cause}",
    "let any running update finish and keep the port's name, or move the traffic to a canary "
    "with the new port and promote it by name",
)
