"""Cases about scraping, collecting, and the life of a revision in the running autoscaler."""

import asyncio
import itertools
from dataclasses import replace
from unittest import mock

from prometheus_client import CollectorRegistry

from ingressctl.api.refs import ref_of
from ingressctl.cluster.autoscaler import pod_stats, revision_scaler
from ingressctl.cluster.autoscaler.pod_stats import PodStat
from ingressctl.cluster.autoscaler.runtime import AutoscalerRuntime
from ingressctl.cluster.autoscaler.scraper import Scraper
from ingressctl.core.results.scaling import Decision, Pod, ScalingRequest, ScrapeTarget
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.autoscaling import decision
from ingressctl.extensions.autoscaling.collector import Collector, Usage
from ingressctl.extensions.autoscaling.decision import History, Recommendation
from tests.cases.autoscaling import decisions, settings
from tests.unit.sources.knative.pod_autoscaler.cluster import Cluster


def load_stat(step):
    numbers = {key: step[key] for key in PodStat._fields if key in step}
    return PodStat(**numbers, uptime=step.get("uptime_s", 0))


def run_collector(case):
    config = case["config"]
    spec = replace(
        settings.load_spec({}),
        stable_window=config["stable_window_s"],
        panic_window=config["panic_window_s"],
        is_weighted=config.get("algorithm", "linear") != "linear",
    )
    collectors = [Collector(replace(spec, metric=metric)) for metric in ("concurrency", "rps")]
    return [collect(collectors, step, config["scrape_target"]) for step in case["series"]]


def collect(collectors, step, scrape_target):
    if step["op"] == "delete":
        return collectors.clear()
    if not collectors:
        return {"error": "not-collecting"}
    for collector in collectors:
        if step["op"] == "stat":
            collector.record(step["t"], load_stat(step).direct)
        elif not scrape_target and collector.compute_load(step["t"]) is None:
            collector.sample(step["t"], Usage(), is_complete=True)  # a tick with nothing to scrape
    concurrency, rps = (collector.compute_load(step["t"]) for collector in collectors)
    if concurrency is None:
        return {"error": "no-data"}
    values = (round(value, step.get("digits", 15)) for value in (*concurrency, *rps))
    return dict(zip(("stable", "panic", "stable_rps", "panic_rps"), values, strict=True))


def run_scrape(case):
    if "ready_pods" not in case["config"]:
        return run_sample_size(case)
    config, answers = case["config"], itertools.cycle(map(load_stat, case["series"]))

    async def fetch(address, headers):
        return next(answers)

    target = ScrapeTarget("", "", "service" if config["mode"] == "service" else "pods")
    pods = [Pod(f"10.0.0.{index}") for index in range(config["ready_pods"])]
    result = asyncio.run(Scraper(fetch).scrape(target, pods, config["stable_window_s"]))
    assert (result.failure is not None) == ("error" in case["expect"])
    return {**result.total._asdict(), "error": case["expect"].get("error")}


def run_sample_size(case):
    return [pod_stats.compute_sample_size(step["pods"]) for step in case["series"]]


class Lifecycle:
    """Drives the running autoscaler by hand, with the case's results in place of the algorithm."""

    def __init__(self, decider):
        self.settings = {"target_burst_capacity": 0, **decider}
        self.obj, self.requeued, self.now = Cluster().autoscaler, [], 0
        self.runtime = AutoscalerRuntime(
            Snapshot({}),
            Settings(),
            requeue=self.requeued.append,
            expedite=self.requeued.append,
            registry=CollectorRegistry(),
        )

    def apply(self, step):
        self.requeued.clear()
        self.now += 100  # longer than the warm-up and the delay before the activator leaves
        scaler = self.runtime.scalers.get(ref_of(self.obj))
        if step["op"] == "delete":
            self.runtime.forget(ref_of(self.obj))
        elif step["op"] == "create" or (scaler and step["op"] == "update"):
            self.settings |= step.get("decider", {})
            request = ScalingRequest(decisions.load_decider(self.settings), replicas=1)
            self.runtime.watch(self.obj, request)
        elif scaler and "result" in step:
            self.decide(scaler, step)
        scaler = self.runtime.scalers.get(ref_of(self.obj))
        state = decisions.describe_decider(scaler.decider) if scaler else {"error": "not-found"}
        return {**state, "notified": bool(self.requeued)}

    def decide(self, scaler, step):
        result = step["result"]
        answer = Recommendation(Decision(result["desired"], ""), result["ebc"], History())
        with mock.patch.object(decision, "recommend", return_value=answer):
            if step["op"] == "poke":
                scaler.report("activator", Usage(step["concurrency"]), is_busy=False)
                return
            scaler.collector.clear()
            if result["valid"]:
                scaler.collector.record(self.now, Usage())
            scaler.decide(is_complete=result["valid"])


def run_lifecycle(case):
    async def run():
        lifecycle = Lifecycle(case["config"]["decider"])
        clock = mock.Mock(monotonic=lambda: lifecycle.now)
        with mock.patch.object(revision_scaler, "time", clock):
            running = asyncio.create_task(lifecycle.runtime.run())
            await asyncio.sleep(0)
            results = [lifecycle.apply(step) for step in case["series"]]
            running.cancel()
            await asyncio.gather(running, return_exceptions=True)
        return results

    return asyncio.run(run())


KINDS = {
    "collector": run_collector,
    "scrape": run_scrape,
    "sample-size": run_sample_size,
    "decider-lifecycle": run_lifecycle,
}
