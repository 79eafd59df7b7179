"""Read what one version of an edited service would run."""

from datetime import UTC, datetime

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import FieldTypeError, InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice import components_phase, validation
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity, scopes, target

_ANY_TIME = datetime.fromtimestamp(0, UTC)

Shares = dict[str, int]
"""The percentages of the predictor and the canaries, by the names of their Services."""


def is_valid(scope: ServiceScope) -> bool:
    """Return whether a service and its configuration are valid. Errors have their own findings."""
    if target.find_errors(scope.service, scope.mode):  # even of a stopped service
        return False
    try:
        scope.load_ingress()
        return not validation.find_errors(scope.service, scope.mode, scope.reader)
    except FieldTypeError, ConfigError:
        return False


def predict_workloads(scope: ServiceScope) -> dict[Ref, Raw]:
    """Return the workloads that the cluster's controller writes for a version.

    Stored ones may come from another release, so a rule compares two of these predictions.
    """
    settings = scope.reader.settings
    if not settings.controller.workloads.obeys_flags:
        settings = settings.with_setup("kserve")
    settings = replace(settings, write=settings.write | {"workloads"})
    reader = Reader(scope.reader.snapshot, settings, providers=scope.reader.providers)
    trial = scopes.build(scope.service.raw, reader)
    children = components_phase.reconcile(trial, _ANY_TIME).children if trial else ()
    return {child.ref: child.body for child in children}


def compute_shares(before: ServiceScope, after: ServiceScope) -> tuple[Shares, Shares]:
    """Return the shares of a Standard-mode service before and just after an edit."""
    old, new = before.service, after.service
    progress = rollouts.read_progress(old.raw)
    if progress and rollouts.read_plan(old.raw):
        old = target.with_weight(old, before.mode, progress.canary, progress.share)
    if progress and rollouts.read_plan(new.raw):
        models = {
            model_identity.identify_canary(scope, progress.canary)
            for scope in (before, after)
            if target.get_spec(scope.service, scope.mode, progress.canary)
        }
        share = progress.share if len(models) == 1 else 0  # a new model starts without traffic
        new = target.with_weight(new, after.mode, progress.canary, share)
    return _map_shares(old), _map_shares(new)


def _map_shares(service: InferenceService) -> Shares:
    shares = {service.canary_name(canary): canary.trafficPercent for canary in service.canaries}
    return {**shares, service.object_name("predictor"): FULL_PERCENT - sum(shares.values())}
