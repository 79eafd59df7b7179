"""Reconcile a KIngress with the provider that its ingress class selects."""

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from ingressctl.api import limits
from ingressctl.api.knative import ingress_validation, ingresses
from ingressctl.api.knative.ingresses import FINALIZER, KIngress
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating, ref_of
from ingressctl.api.schemas.acceptance import generated
from ingressctl.api.switches import Switch
from ingressctl.core import findings
from ingressctl.core.access.checks import REASONS
from ingressctl.core.access.protection import Protection
from ingressctl.core.results.outcome import FREEZE, Outcome, PrunePolicy, ReconcileFailure
from ingressctl.core.results.shared_objects import Finalizers
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.extensions.kingress.adapter import Pending, Translation, TranslationError
from ingressctl.extensions.second_hop import hop_ingress
from ingressctl.sources.knative.common import access
from ingressctl.sources.knative.ingress import (
    class_change,
    hosts,
    problems,
    readiness,
    status,
    visibility,
)
from ingressctl.sources.knative.ingress.problems import Problem
from ingressctl.sources.knative.ingress.readiness import Gateways, Readiness


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the objects, probes and status of a KIngress."""
    log = reader.snapshot.probes
    if log is None:
        return reconcile_with(obj, readiness.AssumedGateways(), reader=reader, now=now)
    return reconcile_with(
        obj, readiness.ProbedGateways(log.get_results(obj)), reader=reader, now=now
    )


def reconcile_with(obj: Raw, gateways: Gateways, *, reader: Reader, now: datetime) -> Outcome:
    """Reconcile given the state of the gateways. A KIngress of another class is left alone."""
    provider = adapter_registry.find_class_provider(ingresses.get_class(obj), reader)
    if not provider:
        return Outcome(objects=())
    return _Reconciler(obj, provider, gateways, reader, now).run()


class _Reconciler:
    """One reconcile of one KIngress."""

    def __init__(
        self, obj: Raw, provider: str, gateways: Gateways, reader: Reader, now: datetime
    ) -> None:
        self._obj, self._ref = obj, ref_of(obj)
        self._adapter = adapter_registry.list_enabled_adapters(reader)[provider]
        self._gateways, self._reads, self._now = gateways, reader, now
        self._is_detailed = reader.is_enabled(Switch.KINGRESS_CONDITIONS)
        self._base = Outcome(
            provider=provider,
            objects=(),
            route_kinds=self._adapter.access.owned,
            keep=FREEZE,
            ready_condition=status.LOAD_BALANCER_READY,
            report_rejection=None if self._is_detailed else partial(status.build_write_failed, obj),
        )

    def run(self) -> Outcome:
        is_deleted = is_terminating(self._obj)
        if not is_deleted and (exceeded := limits.find_violation(self._obj)):
            return self._reject([problems.report_invalid(self._ref, *exceeded)])
        try:
            ingress = ingresses.parse(self._obj)
        except ingresses.IngressTypeError as error:
            if is_deleted:
                return replace(self._base, finalizers=Finalizers(remove=(FINALIZER,)))
            return self._reject([problems.report_invalid(self._ref, error.path, error.problem)])
        try:
            return self._finalize(ingress) if is_deleted else self._serve(ingress)
        except TranslationError as error:
            return self._reject([problems.report_failure(self._ref, error.reason, str(error))])
        except ConfigError as error:
            return self._reject([problems.report_failure(self._ref, "InvalidConfig", str(error))])

    def _finalize(self, ingress: KIngress) -> Outcome:
        """Clean up shared objects. The garbage collector deletes the owned ones."""
        if FINALIZER not in (self._obj["metadata"].get("finalizers") or ()):
            return self._base
        shared = self._adapter.finalize(ingress, reader=self._reads)
        return replace(self._base, shared=shared, finalizers=Finalizers(remove=(FINALIZER,)))

    def _serve(self, ingress: KIngress) -> Outcome:
        violations = ingress_validation.validate(ingress)
        if invalid := [problems.report_invalid(self._ref, *item) for item in violations]:
            return self._reject(invalid)
        ingress = visibility.remove_private_rules(self._obj, ingress, self._reads)
        ingress, moved = hosts.hide_local_hosts(ingress, self._reads)
        ingress, denied = hosts.remove_denied_hosts(ingress, self._reads)
        protection = access.find_protection(self._obj, (), self._reads)
        if obstacle := self._find_obstacle(ingress, protection):
            ingress = hosts.remove_hosts(ingress, lambda _, rule: not rule.is_local)
            denied = (obstacle, *denied)
        lost = self._find_conflicts(ingress)
        blockers = list(problems.find_unresolved_ports(ingress, self._reads))
        if blockers or (lost and hosts.can_keep_routes(self._obj, lost, self._reads)):
            return self._reject([*blockers, *lost.values()])
        if lost:
            ingress = hosts.remove_hosts(ingress, lambda host, _: host in lost)
            denied = (*lost.values(), *denied)
        ingress, foreign = hosts.drop_foreign_tls_hosts(
            ingress, self._adapter.ingress_class, self._reads
        )
        parts = hop_ingress.split(
            self._obj,
            ingress,
            protection.access,
            provider=self._base.provider,
            reader=self._reads,
            now=self._now,
        )
        translation = self._adapter.translate(
            parts.for_adapter, reader=self._reads, has_passed=self._gateways.has_passed
        )
        shared = (item.body for item in translation.shared.objects)
        if rejection := generated.find_rejection((*translation.objects, *shared)):
            raise TranslationError(rejection.reason, rejection.message)
        pending = parts.pending or translation.pending
        if parts.is_open and pending is None:
            # A backend that is not a revision passes the probes on the open route too.
            pending = Pending(is_configured=True)
        translation = replace(translation, pending=pending)
        outcome = replace(
            self._base,
            objects=translation.objects,
            routes=(*translation.routes, *parts.routes),
            shared=translation.shared,
            finalizers=Finalizers(add=() if translation.shared.is_empty else (FINALIZER,)),
            keep=PrunePolicy(everything=translation.keeps_stale),
            findings=(*moved, *foreign, *translation.findings),
        )
        if (error := translation.error) is not None:
            failure = problems.report_failure(self._ref, error.reason, str(error))
            return self._reject([failure], outcome)
        outcome = self._add_status(outcome, parts.for_status, translation, denied)
        return class_change.retire_previous_routes(self._obj, outcome, self._reads, self._now)

    def _find_obstacle(self, ingress: KIngress, protection: Protection) -> Problem | None:
        """Return why the public rules are not served, if they would be unprotected."""
        is_public = not all(rule.is_local for rule in ingress.rules)
        finding = access.find_obstacle(self._obj, protection, self._reads) if is_public else None
        if finding is None:
            return None
        return Problem(REASONS[finding.code], findings.format_message(finding), finding)

    def _find_conflicts(self, ingress: KIngress) -> dict[str, Problem]:
        if self._adapter.rejects_conflicts or self._reads.is_enabled(
            Switch.KINGRESS_EXCLUSIVE_HOSTS
        ):
            return hosts.find_conflicts(ingress, self._adapter.ingress_class, self._reads)
        return {}

    def _reject(self, found: Sequence[Problem], outcome: Outcome | None = None) -> Outcome:
        """Report the first problem in the status. By default, the stored routes stay."""
        outcome, first = outcome or self._base, found[0]
        is_detailed = self._is_detailed or first.reason == problems.INVALID_SPEC
        return replace(
            outcome,
            status=status.build_rejected(self._obj, first, is_detailed=is_detailed),
            findings=(*outcome.findings, *dict.fromkeys(item.finding for item in found)),
            errors=(ReconcileFailure(first.message, "routes", first.finding.path),),
        )

    def _add_status(
        self,
        outcome: Outcome,
        ingress: KIngress,
        translation: Translation,
        denied: tuple[Problem, ...],
    ) -> Outcome:
        probed = self._probe(ingress, translation)
        found = denied
        if self._is_detailed or probed.detail:  # Knative's adapters rely on the probes alone
            found += (
                *problems.find_missing_services(ingress, self._reads),
                *problems.find_invalid_secrets(ingress, self._reads),
            )
        if found:
            new = status.build_unavailable(self._obj, found[0])
        elif probed.is_ready and translation.pending is None:
            new = status.build_ready(self._obj, translation)
        else:
            new = status.build_waiting(self._obj, translation.pending, probed.detail)
        reported = (*outcome.findings, *(item.finding for item in found))
        return replace(outcome, status=new, probes=probed.requests, findings=reported)

    def _probe(self, ingress: KIngress, translation: Translation) -> Readiness:
        """Return whether the gateways serve a KIngress, and probe them if necessary.

        A generation that was Ready is probed again only if it moves to another gateway.
        """
        if (
            ingress.is_ready
            and translation.pending is None
            and status.has_addresses(self._obj["status"], translation)
        ):
            return Readiness(is_ready=True)
        return self._gateways.check(ingress, translation.probes, self._reads)
