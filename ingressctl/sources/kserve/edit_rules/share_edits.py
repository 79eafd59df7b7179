"""The rules for edits that move traffic between a Standard-mode predictor and its canaries."""

from collections.abc import Iterator

from ingressctl.api.formats.messages import masking
from ingressctl.api.kserve import model_names, rollouts
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import uid_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.edit_harms import Harm, Severity
from ingressctl.core.status import stored_routes
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.edit_rules import versions
from ingressctl.sources.kserve.edit_rules.versions import Shares
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import held_handover
from ingressctl.sources.kserve.rollouts import target


def check_unserved(before: ServiceScope, after: ServiceScope) -> Iterator[Harm]:
    """Report a higher share that no known caller can reach.

    Its owner would watch a canary that serves nothing, and KServe would shrink the predictor.
    """
    service, reader = after.service, after.reader
    if not after.is_standard or service.stopped:
        return
    controller = reader.settings.controller
    old = {canary.predictor.name: canary.trafficPercent for canary in before.service.canaries}
    old[before.service.spec.predictor.name] = FULL_PERCENT  # this undoes a promotion by name
    raised = [
        index
        for index, item in enumerate(service.canaries)
        if item.trafficPercent > old.get(item.predictor.name, 0)
    ]
    can_split = controller.routes.reads_extensions and controller.has(Feature.CANARY_WEIGHTS)
    if not (raised and can_split and reader.is_enabled(Switch.SPLIT_IN_CLUSTER)):
        return
    if bypass := split_bypass.find_total_bypass(service, reader):
        finding = bypass.to_finding(service)
        if before.service.canaries:  # the stored service has that finding too
            finding = replace(finding, path=f"spec.canary[{raised[0]}].trafficPercent")
        # Without the configuration, files do not show whether the provider has weights.
        is_known = uid_of(before.service.raw) or reader.settings.provider or after.has_config
        yield Harm(finding, Severity.RISK if is_known else Severity.WARNING)


def check_shifts(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report the shifts of traffic that go wrong on the way, because KServe waits for nothing."""
    controller = after.reader.settings.controller
    is_running = not (before.service.stopped or after.service.stopped)
    if not (after.is_standard and is_running) or controller.workloads.hands_over_traffic:
        return
    old, new = _compute_served_shares(before, after)
    # The webhook keeps a removed canary until its traffic has left, and a promoted one its share.
    for name in map(before.service.canary_name, before.service.canaries):
        if name not in new and _is_held(name, before, after):
            if old[name] and _has_kserves_route(name, before):
                reason = "ingressctl drains only the alias, not KServe's own routes"
                yield _report_deletion(name, old[name], after, f", because {reason}")
            predictor = after.service.object_name("predictor")
            is_promoted = _name_model(before, name) == _name_model(after, predictor)
            new[name] = min(old[name], new[predictor]) if is_promoted else 0
            new[predictor] -= new[name]
    # If no running backend remains, the outage is much longer, and has a finding of its own.
    has_remaining_backend = any(new.get(name) for name in old)
    for name, share in old.items():
        if name in new:
            yield from _check_new_model(before, after, name, old, new)
        elif share and has_remaining_backend:
            yield _report_deletion(name, share, after)


def _is_held(name: str, before: ServiceScope, after: ServiceScope) -> bool:
    """Return whether a removed canary stays until the routes that ingressctl writes have left it.

    If those are only aliases, a canary that no alias leads to is released at once.
    """
    if not held_handover.can_hold(after):
        return False
    if not after.reader.settings.of_alias_writer:
        return True
    return bool(stored_routes.get_weight(before.service.owner, name, before.reader.for_aliases()))


def _has_kserves_route(name: str, scope: ServiceScope) -> bool:
    """Return whether a route that KServe writes beside the alias gives a backend traffic."""
    owner, reader = scope.service.owner, scope.reader
    own = stored_routes.list_objects(owner, reader.for_aliases())
    others = (route for route in stored_routes.list_objects(owner, reader) if route not in own)
    backends = stored_routes.iter_object_backends(others, reader.providers)
    return any(item.service.name == name and item.weight != 0 for item in backends)


def _report_deletion(backend: str, share: int, after: ServiceScope, reason: str = "") -> Finding:
    return Finding.of(
        codes.BACKEND_DELETED_BEFORE_ROUTE,
        after.service.ref,
        backend=backend,
        percent=share,
        remedy=_suggest_draining(backend, after) + reason,
    )


def _compute_served_shares(before: ServiceScope, after: ServiceScope) -> tuple[Shares, Shares]:
    """Return the shares that are served before and after an edit.

    A canary gets nothing if no stored route has it, or if the controller splits no traffic.
    """
    old, new = versions.compute_shares(before, after)
    has_weights = after.reader.settings.controller.has(Feature.CANARY_WEIGHTS)
    for scope, shares in ((before, old), (after, new)):
        service = scope.service
        for name in map(service.canary_name, service.canaries):
            is_unrouted = scope is before and not _has_route(scope, name)
            if is_unrouted or not has_weights:
                shares[service.object_name("predictor")] += shares[name]
                shares[name] = 0
    return old, new


def _has_route(scope: ServiceScope, name: str) -> bool:
    return stored_routes.get_weight(scope.service.owner, name, scope.reader) != 0


def _check_new_model(
    before: ServiceScope, after: ServiceScope, name: str, old: Shares, new: Shares
) -> Iterator[Finding]:
    """Report a backend whose share changes while KServe replaces its pods."""
    service, earlier = after.service, _name_model(before, name)
    model = _name_model(after, name)
    if not earlier or earlier == model:
        return
    # Beside KServe, ingressctl holds a canary's share back until its pods are replaced.
    is_beside = after.reader.settings.controller.follows_workloads
    if is_beside and name != service.object_name("predictor"):
        if old[name] and model and rollouts.read_compare(service.raw):
            code = codes.MODEL_MAY_SKIP_COMPARISON
            yield Finding.of(code, service.ref, backend=name, model=model, percent=old[name])
        return
    # A canary that is being removed may already have served that model.
    served = sum(share for other, share in old.items() if _name_model(before, other) == earlier)
    if new[name] > served:
        yield Finding.of(
            codes.OLD_MODEL_GAINS_TRAFFIC,
            service.ref,
            name=service.name,
            namespace=service.namespace,
            backend=name,
            model=earlier,
            old=old[name],
            new=new[name],
        )


def _name_model(scope: ServiceScope, backend: str) -> str:
    service, spec = scope.service, scope.get_component_spec("predictor")
    for canary in service.canaries:
        if service.canary_name(canary) == backend:
            own = target.get_spec(service, scope.mode, canary.predictor.name or "")
            spec = model_names.inherit_model(own, spec)
    return masking.mask_text(model_names.describe_spec(spec))


def _suggest_draining(backend: str, after: ServiceScope) -> str:
    if not after.reader.settings.controller.has(Feature.CANARY_WEIGHTS):
        return "keep the predictor's name, and copy the new model to spec.predictor instead"
    return (
        f"first change trafficPercent so that {backend} gets no traffic, and remove it in a second "
        "edit"
    )
