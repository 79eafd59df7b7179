"""List the requests that an installed controller must be allowed to make."""

from collections.abc import Iterable, Iterator

from ingressctl.api.records import replace
from ingressctl.core.settings import Settings
from ingressctl.core.source.installation import Access, InstalledController
from ingressctl.core.source.permissions import PolicyRule
from ingressctl.reconcile.resources import rbac


def list_required(
    controller: InstalledController, providers: Iterable[rbac.ProviderInfo]
) -> tuple[Access, ...]:
    """Return what the chart's roles would grant to a controller with these flags."""
    roles = rbac.filter_roles(rbac.list_roles(providers), controller.features)
    required = (
        access
        for role in roles
        for rule in _list_rules(role, controller)
        if controller.has_guard or rbac.BASELINE not in rule.names
        for access in _expand(rule, _list_namespaces(rule, role.scope, controller))
    )
    return tuple(dict.fromkeys((*required, *_list_self_signed(controller))))


def _list_rules(role: rbac.Role, controller: InstalledController) -> Iterator[PolicyRule]:
    for rule in role.rules:
        is_by_name = (role.scope, rule.resource) == ("knative", "configmaps")
        yield replace(rule, names=controller.knative_config_maps) if is_by_name else rule


def _list_self_signed(controller: InstalledController) -> Iterator[Access]:
    """Yield the permissions for the Secret with the self-signed certificates.

    The RBAC table lacks this role, because the Secret's name depends on the release.
    """
    namespace, _, name = controller.self_signed_secret.partition("/")
    if name:
        rule = PolicyRule("", "secrets", ("get", "create", "patch"), names=(name,))
        yield from _expand(rule, (namespace,))


def _expand(rule: PolicyRule, namespaces: Iterable[str]) -> Iterator[Access]:
    for namespace in namespaces:
        for name in rule.names or ("",):
            yield from (
                Access(verb, rule.group, rule.resource, namespace, name) for verb in rule.verbs
            )


def _list_namespaces(
    rule: PolicyRule, scope: rbac.RoleScope, controller: InstalledController
) -> tuple[str, ...]:
    if not rule.namespaced:
        return ("",) if controller.reads_cluster_scoped else ()
    return {
        "everywhere": controller.namespaces or ("",),
        "config": (controller.config_namespace,),
        "knative": (Settings().knative_namespace,),
        "own": (controller.ref.namespace,),
        "activator": (controller.ref.namespace,),
        "gateway": (controller.ref.namespace,),
        "tls": ("",) if "*" in controller.tls_namespaces else controller.tls_namespaces,
    }[scope]
