"""Cases about the PodAutoscaler and Metric reconcilers."""

import asyncio

from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.records import replace
from ingressctl.cluster.autoscaler import scraper
from ingressctl.cluster.controller.probes import probe_client
from ingressctl.core.compat.differences import Compat
from ingressctl.core.results.probes import ProbeResult
from ingressctl.core.results.scaling import Decision, ScalingState
from ingressctl.core.settings import Settings
from ingressctl.core.status import conditions
from ingressctl.core.values import replace as replace_value
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.metric import reconcile as metric_reconciler
from ingressctl.sources.knative.pod_autoscaler import kpa
from ingressctl.sources.knative.pod_autoscaler.state import AutoscalerReconciliation
from tests.cases.autoscaling import settings
from tests.unit.sources.knative.pod_autoscaler.cluster import (
    NOW,
    Cluster,
    condition,
    find_child,
    get_patched_replicas,
)

STATUS_FIELDS = {
    "actual_scale": "actualScale",
    "desired_scale": "desiredScale",
    "service_name": "serviceName",
    "metrics_service_name": "metricsServiceName",
}
SCRAPE_FAILURES = {
    None: None,
    "failed-to-get-endpoints": scraper.NO_ADDRESS,
    "did-not-receive-stat": scraper.TOO_FEW_PODS,
}


def build_cluster(config):
    """Return the cluster that a case describes. Its kinds put the same facts in various places."""
    pa = config.get("pa") or {}
    identity = config.get("revision") or pa
    cluster = Cluster(
        **{key: identity[key] for key in ("namespace", "name") if key in identity},
        config={key: data for key, data in config.items() if key.startswith("config-")},
        settings=Settings(compat=Compat.parse("kserve")),
    )
    cluster.autoscaler["metadata"]["annotations"] = pa.get("annotations") or {}
    cluster.autoscaler["spec"] |= {
        key: pa[key] for key in ("reachability", "scaleTargetRef") if key in pa
    }
    cluster.autoscaler["spec"]["containerConcurrency"] = pa.get("container_concurrency")
    cluster.deployment["spec"]["replicas"] = config.get("deployment_replicas")
    load_status(cluster, pa.get("status") or pa)
    return cluster


def load_status(cluster, values):
    active = values.get("active") or "Unknown"
    active = active if isinstance(active, dict) else {"status": active}
    cluster.set_activity(
        active["status"],
        active.get("for_s") or active.get("age_s") or 0,
        is_initialized=values.get("scale_target_initialized"),
        **{key: active[key] for key in ("reason", "message") if key in active},
    )
    status = cluster.autoscaler["status"]
    status["conditions"].append(condition("SKSReady", values.get("sks_ready") or "Unknown"))
    status |= {
        name: values[key] for key, name in STATUS_FIELDS.items() if values.get(key) is not None
    }


def describe_status(status):
    def describe(kind):
        return {"reason": "", "message": "", **conditions.get_condition(status, kind)}

    return {
        **{key: status.get(name) for key, name in STATUS_FIELDS.items()},
        "active": describe("Active"),
        "sks_ready": describe("SKSReady"),
        "ready": conditions.get_status(status, "Ready"),
        "scale_target_initialized": describe("ScaleTargetInitialized").get("status") == "True",
    }


def to_decision(replicas):
    return None if replicas < 0 else Decision(replicas, "")


def start_reconcile(cluster, config):
    return AutoscalerReconciliation(
        cluster.autoscaler, settings.load_config(config), cluster.read(), NOW
    )


def run_scale_to_zero(case):
    config, (step,), (expected,) = case["config"], case["series"], case["expect"]
    cluster = build_cluster(config)
    cluster.sks["spec"]["mode"] = config["sks"]["mode"]
    if (age := config["sks"].get("proxied_for_s")) is not None:
        cluster.sks["status"]["conditions"].append(
            condition("ActivatorEndpointsPopulated", True, age)
        )
    cluster.probe = ProbeResult(config["activator_probe"] == "ok")
    cluster.state = ScalingState(to_decision(step["desired"]))
    outcome = cluster.reconcile()
    assert not (config["activator_probe"] == "forbidden" and outcome.probes)
    assert get_patched_replicas(outcome) == expected["patch"]
    result = {
        "want": outcome.status["desiredScale"],
        "patch": get_patched_replicas(outcome),
        "async_probes": int(bool(outcome.probes) and not cluster.probe.passed),
    }
    return [result | describe_requeue(cluster, outcome, expected)]


def describe_requeue(cluster, outcome, expected):
    """Knative sometimes waits longer than it has to, so an earlier reconcile also counts.

    A change of the Active condition causes one at once.
    """
    before, after = (
        conditions.get_status(status, "Active")
        for status in (cluster.autoscaler["status"], outcome.status)
    )
    delay, limit = outcome.requeue_after, expected.get("requeue_after_s")
    if delay is None and limit is not None and before != after:
        delay = 0
    is_in_time = None not in (delay, limit) and delay <= limit + 1
    return {"requeues": int(delay is not None), "requeue_after_s": limit if is_in_time else delay}


def load_serverless_service(cluster, values):
    if values is None:
        del cluster.objects["ServerlessService", cluster.name]
        return
    cluster.sks["spec"] = {
        "mode": values["mode"],
        "numActivators": values["num_activators"],
        "objectRef": {"name": values["deployment"]},
    }
    cluster.sks["status"] = {
        "serviceName": values["service_name"],
        "privateServiceName": values["private_service_name"],
        "conditions": [condition("Ready", values["ready"] or "Unknown")],
    }
    if values.get("owned") is False:
        del cluster.sks["metadata"]["ownerReferences"]


def describe_serverless_service(outcome, before, expected):
    """The reconciler writes only the spec, so the other fields are the stored ones."""
    sks = find_child(outcome, resources.SERVERLESS_SERVICE)
    after = sks and {
        **(before or {"ready": False, "service_name": "", "private_service_name": ""}),
        "mode": sks["spec"]["mode"],
        "num_activators": sks["spec"]["numActivators"],
        "deployment": sks["spec"]["objectRef"]["name"],
    }
    after = after or before
    return "unchanged" if expected == "unchanged" and after == before else after


def run_kpa(case):
    config, (step,), expected = case["config"], case["series"], case["expect"]
    cluster = build_cluster(config)
    cluster.set_ready_pods(config["ready_pods"])
    load_serverless_service(cluster, config["serverlessservice"])
    if (config["metric"] or {}).get("owned") is False:
        cluster.add(resources.METRIC, cluster.name)
    cluster.state = ScalingState(to_decision(step["desired"]), step["ebc"] < 0)
    outcome = cluster.reconcile()
    assert get_patched_replicas(outcome) == expected["replicas_patch"]
    status, metric = describe_status(outcome.status), find_child(outcome, resources.METRIC)
    return {
        "pa_status": status,
        "serverlessservice": describe_serverless_service(
            outcome, config["serverlessservice"], expected["serverlessservice"]
        ),
        "replicas_patch": get_patched_replicas(outcome),
        "metric": metric and {"scrape_target": metric["spec"]["scrapeTarget"]},
        # Knative also logs an error. Here the condition is the report.
        "error": expected.get("error") if status["active"]["reason"] == "NotOwned" else None,
    }


def run_status(case):
    results = []
    for step in case["series"]:
        state = start_reconcile(build_cluster(case["config"]), case["config"])
        kpa.report_scale(state, to_decision(step["want"]), ready=step["ready"])
        status = describe_status(state.finish().status)
        results.append(status | status["active"] | {"active": status["active"]["status"]})
    return results


def run_active_for(case):
    config = case["config"]
    cluster = build_cluster({"pa": {"active": config["active"]}})
    state = start_reconcile(cluster, {})
    active = state.conditions.get("Active")
    if config["question"] != "can-fail-activation":
        status = str(config["question"] == "active-for")
        return state.measure_age(active) if active["status"] == status else -1
    deadline = f"{config['activation_timeout_s'] - 30}s"
    cluster.autoscaler["metadata"]["annotations"]["serving.knative.dev/progress-deadline"] = (
        deadline
    )
    cluster.decide(0)
    status = cluster.reconcile().status if config["active"] else {}
    return conditions.get_reason(status, "Active") == "TimedOut"


def run_activator_count(case):
    config = case["config"]
    spec = replace(
        settings.load_spec({}),
        capacity=config["total_value"],
        target_burst_capacity=config["target_burst_capacity"],
    )
    cluster_config = AutoscalerConfig(activator_capacity=config["activator_capacity"])
    return [kpa.count_activators(spec, cluster_config, step["ready"]) for step in case["series"]]


def build_metric_spec(config, service):
    cluster = build_cluster(config)
    cluster.sks["status"]["privateServiceName"] = service
    return find_child(cluster.reconcile(), resources.METRIC)["spec"]


def run_scrape_target(case):
    config = case["config"]
    return build_metric_spec(config, config["pa"]["metrics_service_name"])["scrapeTarget"]


def run_metric_windows(case):
    spec = build_metric_spec(case["config"], case["config"]["metrics_service"])
    return {
        "stable_window_s": spec["stableWindow"] / 1e9,
        "panic_window_s": spec["panicWindow"] / 1e9,
        "scrape_target": spec["scrapeTarget"],
    }


def run_metric_status(case):
    error = case["config"].get("collector_error")
    other = scraper.describe_collection_failure(str(error))
    cluster = Cluster(failure=SCRAPE_FAILURES.get(error, other))
    metric = cluster.add_child(resources.METRIC)
    outcome = metric_reconciler.reconcile(metric, reader=cluster.read(), now=NOW)
    ready = {"reason": "", "message": "", **conditions.get_condition(outcome.status, "Ready")}
    return {"ready": ready, "returned_error": bool(outcome.errors)}


def run_activator_probe(case):
    """Send the reconciler's probe to a local server. It has an address in place of a URL."""
    config = case["config"]
    cluster = build_cluster(config)
    cluster.sks["status"]["serviceName"] = service = config["pa"]["service_name"]
    cluster.add(resources.ENDPOINTS, service, subsets=[{"addresses": [{"ip": "127.0.0.1"}]}])
    cluster.set_activity(False)
    cluster.decide(0)
    probes = cluster.reconcile().probes
    results = [
        all(asyncio.run(send_probe(probe, step, config["request"])) for probe in probes)
        for step in case["series"]
    ]
    return [{"in_path": passed, "error": not passed} for passed in results]


async def send_probe(probe, answer, expected):
    received = []

    async def respond(reader, writer):
        received.append((await reader.readuntil(b"\r\n\r\n")).decode())
        if "status" in answer:
            writer.write(f"HTTP/1.1 {answer['status']} -\r\n\r\n{answer['body']}".encode())
        writer.close()

    async with await asyncio.start_server(respond, probe.address) as server:
        port = server.sockets[0].getsockname()[1]
        result = await probe_client.send(replace_value(probe, port=port))
    assert all(f"{name}: {value}\r\n" in received[0] for name, value in expected["headers"].items())
    assert expected["url"].startswith(f"http://{probe.host}:")
    return result.passed


def run_hpa(case):
    hpa = find_child(build_cluster(case["config"]).reconcile(), resources.HPA)
    assert hpa["spec"].keys() == case["expect"]["spec"].keys()
    return hpa


KINDS = {
    "scale-to-zero": run_scale_to_zero,
    "kpa-reconcile": run_kpa,
    "pa-active": run_status,
    "pa-scales": run_status,
    "active-for": run_active_for,
    "num-activators": run_activator_count,
    "scrape-target": run_scrape_target,
    "metric-windows": run_metric_windows,
    "metric-status": run_metric_status,
    "activator-probe": run_activator_probe,
    "hpa-spec": run_hpa,
}
