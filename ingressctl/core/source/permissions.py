"""RBAC rules, and the features of an installation that they depend on."""

from ingressctl.api.records import Record, replace
from ingressctl.core.kinds import Resource

Feature = str
"""A feature of an installation, such as ``workloads``, ``knative`` or ``provider:NAME``."""
READ = ("get", "list", "watch")
WRITE = ("create", "patch", "delete")
WRITES: Feature = "writes"
"""Enabled unless the controller runs in dry-run mode."""
ROUTES: Feature = "routes"
WORKLOADS: Feature = "workloads"
OBJECTS: Feature = "objects"
"""Enabled with routes or workloads. A controller that only runs rollouts leaves both to KServe."""
ROLLOUTS: Feature = "rollouts"
ALIASES: Feature = "aliases"
"""Enabled if a controller that only runs rollouts has a provider, with which it writes aliases."""
KNATIVE: Feature = "knative"
KINGRESS: Feature = "kingress"
"""Enabled if any Knative ingress class is served. Each class adds ``kingress:CLASS``."""
LLM_SERVICES: Feature = "llm-services"
"""Enabled if the controller publishes LLMInferenceServices at the model host."""
SERVING: Feature = "serving"
"""Enabled if ingressctl reconciles Knative Serving's resources in place of Knative."""


class PolicyRule(Record):
    """Verbs on one resource. `when` lists required features in addition to the role's."""

    group: str
    resource: str
    verbs: tuple[str, ...]
    when: tuple[Feature, ...] = ()
    names: tuple[str, ...] = ()
    namespaced: bool = True


def allow_read(resource: Resource, *when: Feature) -> PolicyRule:
    """Return the rule for reading a resource, which also makes the controller watch it."""
    return PolicyRule(resource.group, resource.plural, READ, when, namespaced=resource.namespaced)


def allow_write(resource: Resource, *when: Feature, verbs: tuple[str, ...] = WRITE) -> PolicyRule:
    """Return the rule for applying and deleting objects of a resource, or only for `verbs`."""
    return replace(allow_read(resource, WRITES, *when), verbs=verbs)


def allow_status(resource: Resource, *when: Feature) -> tuple[PolicyRule, ...]:
    """Return the rules for watching a resource and writing its status."""
    write = allow_write(resource, *when, verbs=("patch",))
    return allow_read(resource, *when), replace(write, resource=f"{resource.plural}/status")


def allow_children(resource: Resource, *when: Feature) -> PolicyRule:
    """Return the rule for the owner's finalizers, which setting blockOwnerDeletion requires."""
    write = allow_write(resource, *when, verbs=("update",))
    return replace(write, resource=f"{resource.plural}/finalizers")


def allow_reconcile(resource: Resource, *when: Feature) -> tuple[PolicyRule, ...]:
    """Return the rules for watching a resource, writing its status and creating its children."""
    return *allow_status(resource, *when), allow_children(resource, *when)
