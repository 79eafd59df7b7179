"""The webhooks that default and validate the sources' kinds and the ConfigMaps."""

from collections.abc import Callable, Collection, Mapping, Sequence
from datetime import UTC, datetime

from ingressctl import __version__
from ingressctl.api.admission import canary_fields
from ingressctl.api.formats.messages import field_paths
from ingressctl.api.kserve import inferenceservices, rollout_holds, rollouts, route_labels
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating, kind_of, labels_of, ref_of
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.webhook import json_patch
from ingressctl.cluster.webhook.messages import AdmissionRequest, AdmissionResponse
from ingressctl.cluster.webhook.references import ReferenceFetcher
from ingressctl.core import findings
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Source
from ingressctl.reconcile.admission import admission_review, decisions, field_typos, registration
from ingressctl.reconcile.guard import gateway_hosts
from ingressctl.reconcile.resources import cache_filter
from ingressctl.sources import registry

MAX_LISTED_FINDINGS = 10


class ResourceWebhooks:
    """Reviews the objects that this installation manages, and allows all others unchanged."""

    def __init__(
        self,
        cache: ClusterCache,
        providers: Mapping[str, Provider],
        sources: Sequence[Source],
        namespaces: Collection[str],
        references: ReferenceFetcher | None = None,
        recorder: EventRecorder | None = None,
        now: Callable[[], datetime] = lambda: datetime.now(UTC),
    ) -> None:
        self._now = now
        self._recorder = recorder
        self._references = references
        self._cache = cache
        self._providers = providers
        self._namespaces = namespaces
        self._config = cache_filter.get_config_map_ref(cache.settings)
        if cache.settings.has_only_rollouts:  # it reconciles no graph, but validates their labels
            sources = registry.SOURCES
        self._admitted = registration.list_admitted_kinds(sources)
        self._reconciled = {source.resource.identity for source in sources}

    async def mutate(self, request: AdmissionRequest) -> AdmissionResponse:
        """Apply defaults. An invalid object is left as written, for validation to deny."""
        obj, old = request.obj, request.old
        has_other_webhook = self._cache.settings.controller.shares_admission
        is_left_to_kserve = has_other_webhook and not self._is_serving(obj)
        if is_left_to_kserve or not self._is_managed(obj, old):
            return AdmissionResponse()
        stored = decisions.apply_defaults(obj, old, self._read_cache(), request.user)
        return AdmissionResponse(patch=tuple(json_patch.diff(obj, stored)))

    async def validate(self, request: AdmissionRequest) -> AdmissionResponse:
        """Deny an object for its new violations, and warn about the other findings."""
        obj, old = request.obj, request.old
        if self._is_configuration(obj) and not is_terminating(old or {}):
            return _to_response(decisions.review_config_map(obj, old, self._read_cache()))
        if not self._is_managed(obj, old):
            return AdmissionResponse()
        if self._cache.misconfigured and not self._is_serving(obj):
            warning = f"not validated, because {self._config} is invalid; run ingressctl check"
            return AdmissionResponse(warnings=(warning,))
        if self._cache.settings.has_only_rollouts:
            return _to_response(decisions.review_visibility(obj, old, self._read_cache()))
        reader = await self._read_references(request)
        typos = field_typos.find_new(obj, old, reader.settings)
        if typos and request.is_strict:
            return _to_response(decisions.Decision(typos))
        decision = decisions.review_object(obj, old, reader, is_deployer=request.is_deployer)
        return self._respond(request, replace(decision, warnings=(*typos, *decision.warnings)))

    async def mutate_canaries(self, request: AdmissionRequest) -> AdmissionResponse:
        """Add the fields without which KServe's CRD rejects a canary, and hold removed ones."""
        obj = request.obj
        if not self._is_managed(obj, request.old) or admission_review.check_limits(obj):
            return AdmissionResponse()
        stored = canary_fields.complete_like_kserve(obj)
        stored = decisions.hold_canaries(stored, request.old, self._read_cache(), self._now())
        return AdmissionResponse(patch=tuple(json_patch.diff(obj, stored)))

    async def mutate_traffic(self, request: AdmissionRequest) -> AdmissionResponse:
        """Keep KServe's update of a Knative Service from reviving an abandoned canary."""
        obj, old = request.obj, request.old
        if old is None or kind_of(obj) != KNATIVE_SERVICE or request.dry_run:
            return AdmissionResponse()
        stored = decisions.hold_traffic(obj, old, self._read_cache())
        return AdmissionResponse(patch=tuple(json_patch.diff(obj, stored)))

    async def mutate_gateway(self, request: AdmissionRequest) -> AdmissionResponse:
        """Keep an update of the chart's Istio Gateway from dropping the hosts of a hold."""
        stored = gateway_hosts.keep(request.obj, request.old or {}, self._read_cache())
        return AdmissionResponse(patch=tuple(json_patch.diff(request.obj, stored)))

    async def mutate_rollout(self, request: AdmissionRequest) -> AdmissionResponse:
        """Keep the fields that hold back KServe's next revision, until they can be removed."""
        obj, old = request.obj, request.old
        if not self._was_or_is_managed(obj, old):
            return AdmissionResponse()
        stored, decision = decisions.hold_revisions(obj, old, self._read_cache())
        return replace(_to_response(decision), patch=tuple(json_patch.diff(obj, stored)))

    async def mutate_route(self, request: AdmissionRequest) -> AdmissionResponse:
        """Keep a Route's pin, unless its service is known to have no rollout here."""
        route, owner = request.obj, route_labels.find_owner(request.obj)
        service = self._read_cache().get(owner) if owner else None
        if service and not (
            rollouts.has_plan_or_state(service) and self._is_managed(service, None)
        ):
            return AdmissionResponse()
        stored = route_pins.keep(route, request.old)
        return AdmissionResponse(patch=tuple(json_patch.diff(route, stored)))

    async def validate_rollout(self, request: AdmissionRequest) -> AdmissionResponse:
        """Deny an edit that escapes a rollout plan, and warn of those that it cannot hold back."""
        obj, old = request.obj, request.old
        if kind_of(obj) == DEPLOYMENT:  # the chart sends only the update that ends rollouts
            return AdmissionResponse(warnings=self._warn_of_held_services())
        if not self._was_or_is_managed(obj, old):
            return AdmissionResponse()
        reader = await self._read_references(request)
        decision = decisions.review_rollout(obj, old, reader, is_deployer=request.is_deployer)
        return self._respond(request, decision)

    async def _read_references(self, request: AdmissionRequest) -> Reader:
        """Return a reader of the cache, and of the objects that the review looks up."""
        if self._references is None:
            return self._read_cache()
        fetched = await self._references.fetch(request.obj, request.old, self._read_cache())
        return self._read_cache().over(fetched)

    def _respond(
        self, request: AdmissionRequest, decision: decisions.Decision
    ) -> AdmissionResponse:
        if self._recorder and request.old and not request.dry_run:
            for line in _format_findings(decision.risks):
                event = Event("Warning", "RiskyEditAdmitted", line)
                self._recorder.record(request.old, event, action="Update")
        return _to_response(decision)

    def _warn_of_held_services(self) -> tuple[str, ...]:
        services = self._read_cache().list(inferenceservices.KIND)
        count = sum(
            any(rollout_pins.get_pinned(obj, name) for name in inferenceservices.COMPONENTS)
            or bool(rollout_holds.find_held_component(obj))
            for obj in services
        )
        warning = (
            f"after this change, {count} InferenceService(s) keep every new model at 0%; unless "
            f"a Helm hook does so, run release-rollouts of ingressctl {__version__} afterwards"
        )
        return (warning,) if count else ()

    def _was_or_is_managed(self, obj: Raw, old: Raw | None) -> bool:
        """Return whether the new or the old version of an object is managed.

        A service that leaves the selector loses its plan.
        """
        return any(self._is_managed(version, old) for version in (obj, old or obj))

    def _read_cache(self) -> Reader:
        self._cache.store.release_caches()
        return Reader(self._cache.store, self._cache.settings, providers=self._providers)

    def _is_serving(self, obj: Raw) -> bool:
        return registration.is_serving_kind(kind_of(obj), self._cache.settings)

    def _is_configuration(self, obj: Raw) -> bool:
        ref, settings = ref_of(obj), self._cache.settings
        is_knative = ref[:3] == (*CONFIG_MAP, settings.knative_namespace)
        return ref == self._config or (is_knative and settings.replaces_serving)

    def _is_managed(self, obj: Raw, old: Raw | None) -> bool:
        ref = ref_of(obj)
        if not (ref.group_kind in self._admitted or self._is_serving(obj)) or is_terminating(
            old or {}
        ):
            return False
        if ref.namespace and self._namespaces and ref.namespace not in self._namespaces:
            return False
        selector = self._cache.settings.selector
        return ref.group_kind not in self._reconciled or selector.selects(labels_of(obj))


def _to_response(decision: decisions.Decision) -> AdmissionResponse:
    existing = [f"existing violation: {line}" for line in _format_findings(decision.existing)]
    return AdmissionResponse(
        denial="\n".join(_format_findings(decision.errors)),
        warnings=(*existing, *_format_findings(decision.warnings)),
    )


def _format_findings(found: Sequence[Finding]) -> list[str]:
    lines = [_format_finding(finding) for finding in found[:MAX_LISTED_FINDINGS]]
    if len(found) > MAX_LISTED_FINDINGS:
        lines.append(f"and {len(found) - MAX_LISTED_FINDINGS} more; ingressctl check lists all")
    return lines


def _format_finding(finding: Finding) -> str:
    message, remedy = findings.format_message(finding), findings.format_help(finding)
    first_word = message.partition(" ")[0]
    if finding.path != f'metadata.labels["{first_word}"]':
        message = field_paths.prefix_message(finding.path, message)
    return f"[{finding.code}] {message}" + (f" (help: {remedy})" if remedy else "")
