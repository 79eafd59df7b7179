"""Check for a copy of KServe's ConfigMap in a namespace that KServe does not read."""

from collections.abc import Iterator

from ingressctl.api.kserve import kserve_controller
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the copies outside the controller's namespace. ingressctl may have its own."""
    if context.settings.controller.routes.reads_extensions:
        return
    snapshot = context.snapshot
    namespace = kserve_controller.find_namespace(
        snapshot.list(DEPLOYMENT, None, kserve_controller.LABELS)
    )
    if namespace != context.settings.config_namespace:
        return
    for obj in snapshot.list(CONFIG_MAP):
        ref = ref_of(obj)
        if ref.name == configmaps.NAME and ref.namespace != namespace:
            yield Finding.of(codes.CONFIG_IN_UNREAD_NAMESPACE, ref, read=namespace)
