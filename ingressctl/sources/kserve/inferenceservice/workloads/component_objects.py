"""Build one component's objects in apply order, and update its status.

Standard mode has a Service, a Deployment and an autoscaler. Knative mode has a Knative Service. A
component with its own stop annotation has no objects.
"""

from ingressctl.api.formats.mappings import select_keys
from ingressctl.api.kserve.inferenceservices import Canary, has_stop_annotation
from ingressctl.api.kserve.rollout_sizes import STOPPED
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import COLLECTOR, DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import scaling
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import configuration, template_metadata, visibility
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from ingressctl.sources.kserve.inferenceservice import workload as workloads
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError, InvalidObjectError
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.podspec import predictor_pod, storage_uris, tracing
from ingressctl.sources.kserve.inferenceservice.podspec.pods import ComponentPod
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import (
    chosen_urls,
    model_status,
    next_revision,
    restored_revisions,
    saved_revisions,
    workload_status,
)
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.inferenceservice.workloads import canaries, port_changes
from ingressctl.sources.kserve.inferenceservice.workloads.builders import (
    api_validation,
    autoscalers,
    collectors,
    deployments,
    image_names,
    knative_services,
    knative_traffic,
    model_list,
    model_mounts,
    multi_node,
    readiness_probes,
    services,
)
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import handover
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts import (
    grace_periods,
    request_durations,
    stream_timeouts,
)


def build_predictor_pod(
    scope: ServiceScope, selected: predictor_pod.ResolvedPredictor
) -> ComponentPod:
    """Return the pod of the predictor or a canary. Raises ComponentError."""
    replaces_arguments = scope.pod_format.replaces_arguments
    return predictor_pod.build_pod(
        selected, scope.service, reader=scope.reader, replaces_arguments=replaces_arguments
    )


def add_component(
    scope: ServiceScope,
    result: ComponentsResult,
    name: str,
    pod: ComponentPod,
    raw: Raw,
    *,
    replicas: int | None,
    runtime: Raw | None = None,
) -> Workload:
    """Add a component's objects and status. Raises ComponentError or InvalidNameError.

    `runtime` is the spec of a predictor's serving runtime.
    """
    work = workloads.build_workload(
        scope,
        name,
        raw,
        _add_tracing(scope, name, raw, pod),
        name=scope.service.object_name(name),
        added_labels=result.labels,
        replicas=replicas,
    )
    work = model_mounts.add_storage_uris(scope, work)
    if not _is_stopped(work) and (models := model_list.build_missing(scope, work)):
        result.add(models, ref_of(models))
    if scope.is_standard:
        if runtime is not None and raw.get("workerSpec") is not None:
            work = _add_workers(scope, result, work, runtime)
        work = autoscalers.mark_fixed_replicas(work, scope.reader, is_canary=False)
        fixed = scope.reader.is_enabled(Switch.REQUIRE_KEDA_METRICS) or (
            raw.get("autoScaling") is None
            and scope.reader.is_enabled(Switch.FIXED_KEDA_CANARY_REPLICAS)
        )
        _add_standard_objects(scope, result, work, fixed=fixed)
        workload_status.update_standard_status(scope, name, work)
    else:
        _add_knative_service(scope, result, work)
    model_status.update(scope, result, work)
    return work


def _add_tracing(scope: ServiceScope, component: str, raw: Raw, pod: ComponentPod) -> ComponentPod:
    pod_format = scope.pod_format
    if not pod_format.has_tracing:
        return pod
    variant = str(raw.get("name") or "") if component == "predictor" else ""
    # By default, Knative rejects a template that uses the downward API.
    names_pod = scope.is_standard or pod_format.is_kserve
    return tracing.add(pod, scope.service, component, variant, names_pod=names_pod)


def _add_workers(
    scope: ServiceScope, result: ComponentsResult, work: Workload, runtime: Raw
) -> Workload:
    """Add the workers and headless Services of a multi-node predictor, and return its head."""
    if _is_stopped(work) or "workloads" not in scope.reader.settings.write:
        return work
    head, worker = multi_node.split(scope, work, runtime)
    rollout = multi_node.build_worker_rollout(
        deployments.build_rollout_fields(worker, config=scope.config)
    )
    deployment = deployments.build_deployment(worker, rollout, replicas=worker.replicas)
    deployment = _add_shutdown_defaults(scope, work, _avoid_restart(scope, result, deployment))
    for body in (*multi_node.build_services(head, worker), deployment):
        result.add(body, ref_of(body))
    return head


def _add_collector(scope: ServiceScope, result: ComponentsResult, work: Workload) -> None:
    collector = collectors.build_collector(work, reader=scope.reader)
    if collector is not None and COLLECTOR not in scope.reader.settings.absent:
        result.add(collector, ref_of(collector))
    elif collector is not None:
        finding = Finding.of(
            codes.WORKLOAD_SETTING_HAS_NO_EFFECT,
            scope.service.ref,
            path=f"spec.{work.component}.autoScaling.metrics",
            text="no OpenTelemetryCollector is created for the PodMetric",
            remedy="install the OpenTelemetry operator and enable ingressctl's pod webhook",
        )
        result.findings.append(finding)


def add_canary(
    scope: ServiceScope,
    result: ComponentsResult,
    canary_spec: Canary,
    raw: Raw,
    stable: predictor_pod.ResolvedPredictor,
) -> Workload:
    """Add a canary's Service, Deployment and autoscaler. Raises ComponentError."""
    service, reader = scope.service, scope.reader
    name = service.canary_name(canary_spec)
    if reader.is_enabled(Switch.SELECT_CANARY_RUNTIME) and workload_status.is_name_taken(
        scope, name
    ):
        raise ComponentError(f"Service or Deployment {name} has another owner; rename the canary")
    selected = canaries.select_runtime(raw, stable, service, reader=reader)
    storage_uris.check(scope, result, "predictor", selected.written)
    pod = _add_tracing(scope, "predictor", raw, build_predictor_pod(scope, selected))
    given = scope.draft.canary_scales.get(str(canary_spec.predictor.name))
    scale = given or canaries.select_scale(canary_spec, service, reader=reader)
    written = selected.written
    if scale.maximum is not None:  # it scales as the predictor does
        written = {**written, **select_keys(stable.written, *canaries.AUTOSCALING_FIELDS)}
    work = workloads.build_workload(
        scope,
        "predictor",
        scale.apply_maximum(written),
        pod,
        name=name,
        added_labels={**result.labels, **selected.labels},
        replicas=scale.pods,
    )
    if reader.is_enabled(Switch.MOUNT_CANARY_STORAGE_URIS):
        work = model_mounts.add_storage_uris(scope, work)
    else:  # KServe injects a canary's agent, but its Service bypasses it
        work = replace(work, raw=canaries.drop_agent(work.raw))
    work = autoscalers.mark_fixed_replicas(work, reader, is_canary=True)
    _add_standard_objects(
        scope, result, work, fixed=reader.is_enabled(Switch.FIXED_KEDA_CANARY_REPLICAS)
    )
    return work


def _add_standard_objects(
    scope: ServiceScope, result: ComponentsResult, work: Workload, *, fixed: bool
) -> None:
    """Add the Service, Deployment and autoscaler, failing at the first invalid one.

    Routes need only the Service, so the others are built only if ingressctl manages workloads. With
    `fixed`, a KEDA component without metrics gets a fixed replica count instead of an error.
    """
    ref, deployment = work.build_ref(*SERVICE), work.build_ref(*DEPLOYMENT)
    if _is_stopped(work):
        kinds = (SERVICE, DEPLOYMENT, *scaling.KINDS, COLLECTOR)
        result.stopped += (work.build_ref(*kind) for kind in kinds)
        return
    headless = configuration.is_headless(scope.reader)
    service = services.build_service(work, headless=headless, reader=scope.reader)
    _raise_if_invalid(work, api_validation.validate_service(service))
    result.add(service, ref)
    result.findings += readiness_probes.check(work)
    lacks_metrics = autoscalers.is_keda_without_metrics(work)
    rollout = deployments.build_rollout_fields(work, config=scope.config)
    _raise_if_invalid(
        work,
        api_validation.validate_deployment(work.name, work.pod.containers, rollout["strategy"]),
    )
    if "workloads" in scope.reader.settings.write:
        is_fixed = autoscalers.has_fixed_replicas(work) or (lacks_metrics and fixed)
        is_fixed = is_fixed or _is_scaled_to_nothing(scope, work)
        replicas = work.replicas if is_fixed else None
        _add_collector(scope, result, work)
        body = deployments.build_deployment(work, rollout, replicas=replicas)
        body = _avoid_restart(scope, result, body)
        _add_deployment(scope, result, service, _add_shutdown_defaults(scope, work, body))
        scaler = autoscalers.build_autoscaler(work, reader=scope.reader)
        if scaler is not None and not _is_scaled_to_nothing(scope, work):
            result.add(scaler[1], scaler[0], deployment)
    if lacks_metrics and not fixed:
        refusal = api_validation.format_missing_triggers(work.name)
        raise InvalidObjectError(refusal, work.component, remedy=_suggest_scaler(work))


def _suggest_scaler(work: Workload) -> str:
    """Return the fix for a KEDA component without metrics. A canary cannot have any."""
    annotation = f"set {CLASS_ANNOTATION} to none or hpa in the annotations of"
    if work.name == work.service.object_name(work.component):
        return f"add autoScaling.metrics, or {annotation} the {work.component}"
    return f"{annotation} the canary's predictor; a canary inherits KEDA, but not its metrics"


def _is_scaled_to_nothing(scope: ServiceScope, work: Workload) -> bool:
    """Return whether a rollout has stopped the pods, which an autoscaler would start again."""
    service, draft = scope.service, scope.draft
    if work.name == service.object_name("predictor"):
        return draft.stable_scale == STOPPED
    canaries = (item for item in service.canaries if service.canary_name(item) == work.name)
    return any(draft.canary_scales.get(str(item.predictor.name)) == STOPPED for item in canaries)


def _add_deployment(scope: ServiceScope, result: ComponentsResult, service: Raw, body: Raw) -> None:
    """Add the Deployment of a Service, and the steps that replace its pods without failures."""
    stored, stored_service = scope.reader.get(ref_of(body)), scope.reader.get(ref_of(service))
    if not (stored and stored_service and handover.is_graceful(scope)):
        result.add(body, ref_of(body), ref_of(service))
        return
    running = port_changes.Pair(stored_service, stored)
    desired = port_changes.Pair(service, port_changes.add_name(body, running))
    result.add(desired.deployment, ref_of(body), ref_of(service))
    step = port_changes.select_step(desired, running)
    if step != desired:
        result.set_interim(*step)


def _add_shutdown_defaults(scope: ServiceScope, work: Workload, body: Raw) -> Raw:
    """Give a Deployment its preStop delay and grace period, unless that alone replaces its pods."""
    if not handover.is_graceful(scope):
        return body
    stored = scope.reader.get(ref_of(body))
    if stored is not None:
        unchanged = grace_periods.keep_stored(body, stored)
        if grace_periods.is_running(port_changes.keep_name(unchanged, stored), stored):
            return unchanged
    timeout = request_durations.find_longest(scope.service, work.component)
    can_sleep = scope.reader.settings.has_sleep_hooks
    return grace_periods.add_defaults(body, stored, timeout, can_sleep=can_sleep)


def _avoid_restart(scope: ServiceScope, result: ComponentsResult, workload: Raw) -> Raw:
    """Keep the stored template's route metadata, image names and format."""
    workload = template_metadata.keep_stored(workload, scope.service.raw, scope.reader)
    workload = image_names.keep_short_names(workload, scope)
    return result.keep_template(workload) if result.keep_template else workload


def _is_stopped(work: Workload) -> bool:
    """Return whether a component is stopped, by its own annotation or with the service."""
    if work.service.spec.suspend:
        return True
    return work.service.can_stop and has_stop_annotation(work.annotations)


def _raise_if_invalid(work: Workload, problem: str) -> None:
    if problem:
        raise InvalidObjectError(problem, work.component)


def _add_knative_service(scope: ServiceScope, result: ComponentsResult, work: Workload) -> None:
    ref = work.build_ref(*KNATIVE_SERVICE)
    if _is_stopped(work):
        saved_revisions.save(scope, work.component)
        result.stopped.append(ref)
        return
    typed = dict(scope.service.components)[work.component]
    percent, stored = typed.canaryTrafficPercent, scope.reader.get(ref)
    lacks_stable = restored_revisions.is_stable_missing(scope, work.component, percent)
    skips_unwanted = scope.reader.is_enabled(Switch.SKIP_ROLLED_BACK_REVISION)
    may_hold = skips_unwanted and not scope.assumes_ready and not lacks_stable
    if may_hold:  # a revision may have been rolled out since the status was written
        workload_status.track_rollout(scope, work.component, stored)
    saved = saved_revisions.find_pending(scope, work.component, stored)
    if saved and percent is not None and percent < FULL_PERCENT:
        _add_saved_revision(scope, result, work, saved)
        return
    stable = restored_revisions.get_stable(scope, work.component)
    dictated = knative_traffic.get_override(scope.service, work.component)
    table = dictated or knative_traffic.build_targets(
        None if lacks_stable and percent else percent, stable, work.annotations
    )
    body = _build_knative_service(scope, work, table)
    if scope.reader.is_enabled(Switch.SKIP_OVERLONG_TAGS) and any(
        "tag" in target for target in table
    ):
        table, findings = knative_traffic.drop_long_tags(
            table, body, scope.service, reader=scope.reader
        )
        result.findings.extend(findings)
        body["spec"]["traffic"] = table
    body = stream_timeouts.apply(scope, _avoid_restart(scope, result, body), typed.timeout)
    if may_hold and stable and stored and not dictated:
        body = knative_traffic.hold_until_ready(body, stored, stable)
    _add_with_status(scope, result, work.component, body)
    if lacks_stable:  # the canary is not promoted, so the split returns with the revision
        restored_revisions.set_stable(scope, work.component, stable)
        restored_revisions.report_missing(scope, result, work.component, percent)


def _add_saved_revision(
    scope: ServiceScope, result: ComponentsResult, work: Workload, template: Raw
) -> None:
    """Add a Knative Service that runs only the revision which was stable before a stop."""
    body = _build_knative_service(scope, work, knative_traffic.build_targets(None, "", {}))
    body["spec"]["template"] = template
    _add_with_status(scope, result, work.component, body)


def _build_knative_service(
    scope: ServiceScope, work: Workload, table: list[knative_traffic.Target]
) -> Raw:
    typed = dict(scope.service.components)[work.component]
    private = visibility.has_local_workloads(scope.service, scope.reader)
    return knative_services.build_service(work, typed, table, config=scope.config, private=private)


def _add_with_status(
    scope: ServiceScope, result: ComponentsResult, component: str, body: Raw
) -> None:
    result.add(body, ref_of(body), assumed=next_revision.predict_status(scope, component, body))
    workload_status.update_knative_status(scope, component, body)
    chosen_urls.publish(scope, component, body)
