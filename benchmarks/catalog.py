"""The benchmarks: their commands, the figures to report and their limits."""

import itertools
from dataclasses import dataclass

from benchmarks.limits import (
    AS_RELEASED,
    COST_RATIO,
    TAIL_AS_RELEASED,
    TAIL_NOISE,
    THROUGHPUT_RATIO,
)
from benchmarks.router import __main__ as graphs
from e2e.bed.releases import BENCHMARKED_VERSION

RUNS = 3
DEFAULT = (
    "preview",
    "knative-preview",
    "requeues",
    "probe",
    "scale-to-zero",
    "cold-start",
    "kserve-controller",
    "kserve-rollouts",
    "controller-release-1000",
    "router-release",
)
"""The benchmarks of ``make bench``, which must cover the README's figures within 45 minutes.

``make bench-long`` runs all others.
"""


@dataclass(frozen=True)
class Benchmark:
    """A command that prints a JSON object, and the key, label, unit and limit of each figure."""

    name: str
    arguments: tuple[str, ...]
    rows: tuple[tuple[str, str, str, str], ...]
    runs: int = RUNS
    seconds: int = 3600
    """The time after which a run counts as hanging."""
    goals: tuple[str, ...] = ()
    """The keys of the figures whose limits are goals, as `limits` defines them."""


_REQUEUE_LIMITS = {
    "model": ("reconciles for a new model", 30),
    "graph": ("reconciles for a graph's timeout", 15),
    "own_policy": ("reconciles for one service's NetworkPolicy", 15),
    "network_policy": ("reconciles for an unrelated NetworkPolicy", 0),
    "authorization_policy": ("reconciles for an unrelated AuthorizationPolicy", 0),
    "peer_authentication": ("reconciles for an unrelated PeerAuthentication", 0),
    "namespace_label": ("reconciles for a Namespace's label", 0),
    "local_gateway": ("reconciles for the local Gateway's status", 0),
    "public_gateway": ("reconciles for the public Gateway's status", 0),
    "service": ("reconciles for a Service beside the Gateways", 0),
    "runtime": ("reconciles for another format's ServingRuntime", 0),
}
_GATE_FIGURES = {
    "rolled_back": ("rolled back", "%"),
    "promoted": ("promoted", "%"),
    "advanced": ("left the first step", "%"),
    "lost": ("failed requests", ""),
    "minutes": ("duration", "min"),
}
_HARD_GATE_ROWS = (
    ("quiet", "healthy", 0, "rolled_back", "<= 1"),
    ("quiet", "healthy", 0.05, "rolled_back", "<= 1"),
    ("quiet", "healthy", 0.05, "promoted", ">= 99"),
    ("quiet_tutorial", "healthy, short pauses", 0.05, "rolled_back", "<= 1"),
    ("quiet_errors_30", "30% errors, short pauses", 0.05, "promoted", "<= 2"),
    *(("p99_15s", "p99 of 15 s, max 20s", rate, "rolled_back", "<= 2") for rate in (2, 50)),
    ("both_p99_15s", "both have a p99 of 15 s", 50, "promoted", ">= 98"),
    *(
        (f"burst_{pods}_pods", f"fails for 5 s, {pods} gateway pods", rate, "rolled_back", "<= 2")
        for pods in (2, 3)
        for rate in (5, 50)
    ),
    *(("errors_0.9", "0.9% errors", rate, "rolled_back", "<= 2") for rate in (5, 50)),
    ("errors_1.5", "1.5% errors", 50, "rolled_back", ">= 99"),
    ("errors_30_after_outage", "30% errors after an outage", 0.5, "minutes", "<= 6"),
    ("errors_30_after_outage", "30% errors after an outage", 10, "minutes", "<= 2.5"),
    *(
        row
        for key, label, rate, advanced in (
            ("hang_50", "50% hang", 2, "<= 1"),
            ("hang_50", "50% hang", 10, "0"),
            ("hang_50_envoy", "50% hang, on Envoy", 2, "<= 1"),
            ("hang_50_envoy", "50% hang, on Envoy", 10, "0"),
            ("hang_10_knative", "10% hang for 300 s", 10, "<= 2"),
            ("hang_3", "3% hang", 50, "<= 10"),
            ("leave_10_long", "clients leave 10% of long requests", 50, "0"),
            ("leave_10_streams", "clients leave 10% before a stream", 50, "<= 10"),
        )
        for row in (
            (key, label, rate, "advanced", advanced),
            (key, label, rate, "promoted", "<= 1"),
        )
    ),
    *(
        (key, f"healthy, {label}", rate, "promoted", ">= 99")
        for key, label in (
            ("long", "long requests"),
            ("long_streams", "streams"),
            ("long_mixed", "both"),
        )
        for rate in (2, 50)
    ),
)


def define_gate_benchmark() -> Benchmark:
    """Return the odds of a rollback for both sources, by the requests a second."""
    rare, likely = ("<= 2",) * 3, (">= 90", ">= 99", ">= 99")
    scenarios = (
        ("errors_0.1", "0.1% errors", ("<= 1",) * 3),
        ("errors_0.3", "0.3% errors", rare),
        ("burst", "the canary fails for 10 s", rare),
        ("outage", "both versions fail for 60 s", rare),
        ("outage_at_100", "the same at 100%", rare),
        ("errors_5", "5% errors", likely),
        ("errors_30", "30% errors", ("100",) * 3),
        ("slow_0.3", "0.3% slow", rare),
        ("slow_outage", "both versions are slow for 60 s", rare),
        ("slow_5", "5% slow", likely),
        ("slow_30", "30% slow", ("100",) * 3),
    )
    rates = (0.5, 2, 10)
    # Twice as many as if every check over the limit failed.
    lost = ("<= 4.6", "<= 11.6", "<= 53")
    rows = (
        *(
            (key, label, rate, "rolled_back", limit)
            for key, label, targets in scenarios
            for rate, limit in zip(rates, targets, strict=True)
        ),
        *(
            ("errors_30", "30% errors", rate, "lost", n)
            for rate, n in zip(rates, lost, strict=True)
        ),
        *_HARD_GATE_ROWS,
    )
    figures = tuple(
        (
            f"{source}_{key}_at_{rate}_{figure}",
            f"{source}: {label}, {rate}/s: {_GATE_FIGURES[figure][0]}",
            _GATE_FIGURES[figure][1],
            limit,
        )
        for source in ("prometheus", "pods")
        for key, label, rate, figure, limit in rows
    )
    return Benchmark("gate-odds", ("-m", "benchmarks.gate_odds"), figures, runs=1)


def define_render_benchmark(mode: str, provider: str) -> Benchmark:
    label = f"10,000 InferenceServices, bytes to {provider}"
    return Benchmark(
        f"render-{provider}",
        ("-m", "benchmarks.render", mode, provider, "10000"),
        (("cpu", f"{label}: CPU", "s", AS_RELEASED), ("mb", f"{label}: memory", "MB", "< 300")),
    )


def define_controller_benchmark(services: int) -> Benchmark:
    """Benchmark `run` against a real API server, which is built with Go if needed.

    The large cluster runs once, so its limits are on CPU time and memory. Elapsed times vary too
    much for that, and have their limits in the small cluster and in `define_release_comparison`.
    """
    label, big = f"run, {services:,} services", services == 10_000
    return Benchmark(
        f"controller-{services}",
        ("-m", "benchmarks.controller", str(services)),
        (
            ("new_wall", f"{label}: from creation until all are Ready", "s", ""),
            ("new_cpu", f"{label}: from creation until all are Ready, CPU", "s", ""),
            ("start_cpu", f"{label} in sync: start and first pass, CPU", "s", ""),
            ("read_cpu", f"{label} in sync: list-only baseline, CPU", "s", ""),
            (
                "start_cpu_to_reads",
                f"{label}: start-up CPU / bare reads",
                "",
                AS_RELEASED if big else "",
            ),
            ("start_mb", f"{label} in sync: peak memory", "MiB", "< 400" if big else ""),
            ("start_writes", f"{label} in sync: writes", "", "0"),
            ("resync_requests_beyond_leases", f"{label}: requests per resync", "", "0"),
            ("cold_cpu", f"{label}: create all routes, CPU", "s", ""),
            ("loop_cpu", f"{label}: write-only baseline, CPU", "s", ""),
            (
                "cold_cpu_to_writes",
                f"{label}: cold CPU / bare writes",
                "",
                AS_RELEASED if big else "",
            ),
            (
                "cold_to_loop",
                f"{label}: create all routes, time / baseline",
                "",
                "" if big else AS_RELEASED,
            ),
            ("edit_cpu_ms", f"{label}: edit to route, CPU", "ms", AS_RELEASED),
            ("edit_p50_ms", f"{label}: edit to route, p50", "ms", ""),
            (
                "edit_to_both_writes",
                f"{label}: edit to route / its two writes",
                "",
                "" if big else "<= 1.5",
            ),
            ("edit_p99_ms", f"{label}: edit to route, p99", "ms", "" if big else TAIL_AS_RELEASED),
            ("both_writes_p99_ms", f"{label}: its two writes alone, p99", "ms", ""),
            ("domain_wall", f"{label}: domain change reaches all routes", "s", ""),
            ("edit_during_domain_p50_ms", f"{label}: edit during domain change, p50", "ms", ""),
        ),
        runs=1 if big else RUNS,
        goals=() if big else ("edit_to_both_writes", "edit_p99_ms"),
    )


def define_release_comparison(services: int) -> Benchmark:
    """Benchmark `run` in turn with the latest release's, on one cluster."""
    rows = []
    for key, name, unit, limit in (
        ("start_seconds", "start and recreate a fifth of the routes", "s", COST_RATIO),
        ("start_cpu", "that start, CPU", "s", COST_RATIO),
        ("peak_mib", "peak memory", "MiB", COST_RATIO),
        ("edit_cpu_ms", "edit to route, CPU", "ms", COST_RATIO),
        ("edit_p50_ms", "edit to route, p50", "ms", COST_RATIO),
        ("edit_p99_ms", "edit to route, p99", "ms", f"<= {TAIL_NOISE}"),
    ):
        rows.append((key, f"run, {services:,} services: {name}", unit, ""))
        rows.append((f"{key}_to_release", f"the same / {BENCHMARKED_VERSION}", "", limit))
    arguments = ("-m", "benchmarks.controller_release", str(services))
    return Benchmark(f"controller-release-{services}", arguments, tuple(rows), runs=1)


def define_router_benchmark(shape: str) -> Benchmark:
    """Benchmark the graph router against a plain aiohttp baseline."""
    rows = []
    for size, delay in itertools.product(graphs.SIZES, graphs.DELAYS):
        scenario = f"{shape}, {size // 1000} KB, {delay} ms"
        for connections, kind in itertools.product(graphs.CONNECTIONS, graphs.ROUTERS):
            label = f"{scenario}, {connections} connections, {kind}"
            for key, name, unit in ROUTER_FIGURES:
                found = graphs.key(kind, size, delay, connections, key)
                rows.append((found, f"{label}: {name}", unit, ""))
        for kind in graphs.ROUTERS:
            key = graphs.key(kind, size, delay, graphs.CONNECTIONS[-1], "mb")
            target = "" if kind == graphs.ROUTERS[-1] else "< 80"
            rows.append((key, f"{scenario}, {kind}: memory", "MB", target))
    return Benchmark(f"router-{shape}", ("-m", "benchmarks.router", shape), tuple(rows), runs=1)


ROUTER_FIGURES = (
    ("rps", "requests per second", ""),
    ("p50_ms", "p50", "ms"),
    ("p99_ms", "p99", "ms"),
    ("cpu_us", "CPU per request", "us"),
)

COLD_MODELS = {
    "instant": "cold start of a model that listens at once",
    "loading": "cold start without the model's load",
    "probed": "the same with a periodic readiness probe",
}
SERVING_FIGURES = (
    ("ready_p50_ms", "pod ready to first response, p50", "ms", ""),
    ("periodic_p50_ms", "the same with a periodic readiness probe", "ms", ""),
    ("proxy_p50_ms", "request through the activator, p50", "ms", ""),
    ("warm_cpu_ms", "warm requests, activator CPU for each", "ms", ""),
    ("warm_rps", "warm requests per second", "", ""),
    ("warm_errors", "warm requests, failures", "", "0"),
    ("limited_cpu_ms", "limited requests, activator CPU for each", "ms", ""),
    ("limited_rps", "limited requests per second", "", ""),
    ("limited_errors", "limited requests, failures", "", "0"),
    ("queued_cpu_ms", "queued requests, activator CPU for each", "ms", ""),
    ("queued_rps", "queued requests per second", "", ""),
    ("queued_errors", "queued requests, failures", "", "0"),
    ("serve_extra_hops", "Serve mode, extra hops per request", "", "0"),
)

_OBSERVED = (
    ("cores", "CPU", "cores", ""),
    ("scrape_late_s", "latest scrape", "s", ""),
    ("surge_max_s", "surge to scale-up, slowest", "s", ""),
    ("wake_p50_ms", "held request to scale-up, p50", "ms", ""),
)
AUTOSCALER_FIGURES = {
    "knative": _OBSERVED,
    "ingressctl": (
        *_OBSERVED,
        ("wake_ratio", "the same / without busy revisions", "", "<= 2"),
        ("late_s", "latest decision, at most", "s", "<= 1"),
        ("resync_late_s", "the same during a resync", "s", "<= 1"),
    ),
}

BENCHMARKS = (
    define_render_benchmark("Knative", "istio"),
    define_render_benchmark("Standard", "gateway_api"),
    Benchmark(
        "commands",
        ("-m", "benchmarks.commands"),
        (
            ("help", "ingressctl --help", "s", "< 0.25"),
            ("preview_yaml", "preview of 1,000 services (YAML) against a folder", "s", AS_RELEASED),
            ("preview_json", "preview of 1,000 services (JSON) against a folder", "s", AS_RELEASED),
            ("explain", "explain over 1,000 services", "s", AS_RELEASED),
        ),
    ),
    Benchmark(
        "preview",
        ("-m", "benchmarks.preview", "1000"),
        (
            ("readme_to_release", f"the preview of a canary / {BENCHMARKED_VERSION}", "", "<= 1"),
            ("one", "preview of one new service: CPU", "s", ""),
            ("one_to_release", f"preview of one new service / {BENCHMARKED_VERSION}", "", "<= 1.1"),
            ("edit", "preview of one edit among 1,000 services: CPU", "s", ""),
            ("edit_to_release", f"the same / {BENCHMARKED_VERSION}", "", COST_RATIO),
            ("edit_to_check", "the same / check of that edit", "", "<= 1"),
            ("edit_to_check_setup", "the same / check --setup of that edit", "", "<= 1"),
            ("check_edit", "check of that edit: CPU", "s", ""),
            ("check_setup", "check --setup of that edit: CPU", "s", ""),
            ("check_setup_to_release", f"the same / {BENCHMARKED_VERSION}", "", COST_RATIO),
            ("graphs", "preview of one edit among 200 services behind graphs: CPU", "s", ""),
            ("graphs_to_release", f"the same / {BENCHMARKED_VERSION}", "", COST_RATIO),
            ("one_overlay_to_all", "preview -R: one of eight overlays edited / all", "", "<= 0.65"),
            ("routes", "get routes -A on a cluster dump: CPU", "s", ""),
            ("preview_to_routes", "preview of one edit on that dump / get routes", "", "<= 2"),
            ("check_to_routes", "check of the same / get routes", "", "<= 2"),
            ("json_to_routes", "preview as JSON, with switches / get routes", "", "<= 3"),
            ("istio_to_routes", "preview of that edit on Istio / get routes", "", "<= 1.7"),
        ),
        runs=1,
        goals=("readme_to_release",),
    ),
    Benchmark(
        "requeues",
        ("-m", "benchmarks.requeues", "100", "1000"),
        (
            *(
                row
                for key, (label, reconciles) in _REQUEUE_LIMITS.items()
                for count in (100, 1000)
                for row in (
                    (f"{key}_{count}", f"{label}, {count:,} services", "", f"<= {reconciles}"),
                    (f"{key}_{count}_cpu", "the same: CPU", "s", "<= 1"),
                )
            ),
            ("beside_services", "a reconcile beside 8,000 Services / alone", "", "<= 1.3"),
        ),
        runs=1,
    ),
    Benchmark(
        "compare",
        ("-m", "benchmarks.compare"),
        (
            ("large_mib", "canary compare, 10,000 requests: peak memory", "MiB", ""),
            ("growth", "canary compare, memory: 10,000 / 1,000 requests", "", "<= 1.5"),
        ),
        runs=1,
    ),
    Benchmark(
        "api-proxy",
        ("-m", "benchmarks.api_proxy"),
        (("ratio", "1,000 compared requests: API server's proxy / port-forward", "", ""),),
        runs=1,
    ),
    Benchmark(
        "probe",
        ("-m", "benchmarks.probe"),
        (
            ("seconds", "probe, 1,000 services", "s", "< 60"),
            ("mb", "probe, 1,000 services: peak memory", "MB", "< 300"),
        ),
        runs=1,
        # An absolute time depends on the machine. A miss still fails if the release is faster.
        goals=("seconds",),
    ),
    Benchmark(
        "gate-reads",
        ("-m", "benchmarks.gate_reads", "100"),
        (
            ("cpu_percent", "100 rollouts read three gateway pods: CPU", "% of a core", "< 10"),
            ("unread", "rollouts without a result", "", "0"),
        ),
    ),
    Benchmark(
        "comparison-gate",
        ("-m", "benchmarks.comparison_gate", "100"),
        tuple(
            (f"{size}_{key}", f"100 comparisons, {size} responses: {label}", unit, limit)
            for size in ("small", "large")
            for key, label, unit, limit in (
                ("busy_ms", "another service's edit, p50", "ms", ""),
                ("ratio", "that edit / without comparisons", "", "<= 2"),
                ("cpu_percent", "controller CPU", "%", ""),
                ("ended", "ended during the measurement", "", "0"),
            )
        ),
        runs=1,
    ),
    Benchmark(
        "traffic",
        ("-m", "benchmarks.traffic", "1000", "10000"),
        tuple(
            row
            for case in ("new", "edit", "domain")
            for row in (
                (f"{case}_added", f"traffic report, 1,000 services, {case}: added", "%", "<= 30"),
                (f"{case}_growth", f"preview with report, {case}: 10,000 / 1,000", "", "<= 12"),
            )
        ),
        runs=1,
        goals=("domain_added",),
    ),
    Benchmark(
        "knative-preview",
        ("-m", "benchmarks.knative_preview", "1000"),
        (
            ("standard", "preview of 1,000 Standard-mode services: CPU", "s", ""),
            ("knative", "preview of 1,000 Knative-mode services: CPU", "s", ""),
            ("knative_to_release", f"the same / {BENCHMARKED_VERSION}", "", COST_RATIO),
            ("knative_to_standard", "the same / Standard-mode services", "", "<= 2"),
            ("services", "preview of 1,000 Knative Services: CPU", "s", ""),
            ("services_to_release", f"the same / {BENCHMARKED_VERSION}", "", COST_RATIO),
            ("services_to_standard", "the same / Standard-mode services", "", "<= 3.2"),
        ),
        runs=1,
    ),
    Benchmark(
        "repository",
        ("-m", "benchmarks.repository", "2000"),
        (
            ("mixed_cpu", "check -R, a tenth of 2,000 files routed: CPU", "s", ""),
            ("mixed_to_release", f"the same / {BENCHMARKED_VERSION}", "", COST_RATIO),
            ("large_cpu", "check -R, 2,000 files against a commit: CPU", "s", ""),
            ("growth", "check -R, CPU per file: 2,000 / 500 files", "", "<= 1.2"),
        ),
        runs=1,
    ),
    Benchmark(
        "growth",
        ("-m", "benchmarks.growth"),
        (
            *(
                (shape, f"{label}: CPU per item, at ten times the size", "", "<= 1.6")
                for shape, label in (
                    ("paths", "paths of one host"),
                    ("headers", "header matches of one path"),
                    ("wildcards", "wildcard routes and hosts"),
                    ("models", "models on one host"),
                    ("tags", "tags of one service"),
                    ("lines", "lines of a diff"),
                    ("ingress_policies", "services and ingress policies"),
                    ("egress_policies", "services and egress policies"),
                    ("expression_policies", "services and policies with expressions"),
                    ("tenant_policies", "services and other namespaces' policies"),
                    ("authorization_policies", "services and AuthorizationPolicies"),
                    ("peer_authentications", "services and PeerAuthentications"),
                )
            ),
            ("review", "the slowest admission review beside 1,000 policies: CPU", "s", "<= 1"),
            ("environments", "check -R: one of eight environments edited / all", "", "<= 0.6"),
        ),
        runs=1,
    ),
    Benchmark(
        "envoy",
        ("-m", "benchmarks.envoy_change"),
        (
            ("p50", "one of 10,000 hosts, changed weight served: p50", "ms", "<= 5"),
            ("p99", "one of 10,000 hosts, changed weight served: p99", "ms", "<= 20"),
            ("request_us", "request with a lowercase Host", "us", ""),
            ("capitals_us", "request with a mixed-case Host", "us", ""),
        ),
        runs=1,
    ),
    Benchmark(
        "gateway",
        ("-m", "benchmarks.envoy_gateway"),
        (
            ("failed", "one of two endpoints refuses connections: failures", "of 1,000", "0"),
            ("slow", "share of a pod that is 100 times slower", "%", "<= 30"),
            ("idle", "gateway memory: idle", "% of limit", ""),
            ("oversized", "gateway memory: 10 unfinished 8 MB headers", "% of limit", "< 100"),
            ("headers", "gateway memory: 12,000 unfinished headers", "% of limit", "< 100"),
            ("bodies", "gateway memory: 1,500 unfinished uploads", "% of limit", "< 100"),
        ),
        runs=1,
    ),
    Benchmark(
        "models-cpu",
        ("-m", "benchmarks.model_host", "cpu"),
        (
            ("added_ms_32768", "model host, 32 KB body: added gateway CPU", "ms", "<= 0.5"),
            ("ratio_32768", "model host, 32 KB body: CPU / a service's own host", "", ""),
            ("added_ms_1048576", "model host, 1 MB body: added gateway CPU", "ms", ""),
        ),
        goals=("added_ms_32768",),
    ),
    Benchmark(
        "models-affinity",
        ("-m", "benchmarks.model_host", "affinity"),
        tuple(
            (key + suffix, f"8 simulated pods, {label}: cache hits{what}", unit, target)
            for key, label in (("shared", "shared prompts"), ("conversations", "conversations"))
            for suffix, what, unit, target in (
                ("_baseline", ", least request", "%", ""),
                ("_hashed", ", affinity", "%", ""),
                ("", ", affinity / least request", "", ">= 2"),
            )
        ),
        runs=1,
    ),
    Benchmark(
        "second-hop",
        ("-m", "benchmarks.second_hop"),
        (
            ("direct_ms", "request through one gateway: p50", "ms", ""),
            ("added_ms", "added by the second hop, a key and both limits: p50", "ms", "<= 1"),
            ("ratio", "request through both gateways / through one", "", ""),
        ),
    ),
    Benchmark(
        "access",
        ("-m", "benchmarks.access", "1000"),
        (
            ("open_ms", "gateway CPU per request without a policy", "ms", ""),
            ("key_added_ms", "gateway CPU added by an API key and both limits", "ms", "<= 0.05"),
            (
                "many_keys_added_ms",
                "gateway CPU added by 1 of 1,000 keys and both limits",
                "ms",
                "",
            ),
            ("largest_mib", "gateway memory: the largest protected service", "MiB", AS_RELEASED),
            ("jwt_added_ms", "gateway CPU added by an RS256 JWT and both limits", "ms", ""),
            ("memory", "gateway memory: 1,000 services with 10 keys each", "% of limit", "< 100"),
        ),
        runs=1,
        goals=("key_added_ms",),
    ),
    Benchmark(
        "activator-cpu",
        ("-m", "benchmarks.activator_cpu", "1000"),
        (
            ("warm_cpu_ms", "activator pod: CPU per warm request", "ms", ""),
            ("limited_cpu_ms", "activator pod: CPU per limited request", "ms", ""),
            ("held_cpu_ms", "activator pod: CPU per held request", "ms", ""),
            ("many_cpu_ms", "1,000 warm revisions: CPU per request", "ms", ""),
            ("many_mib", "1,000 warm revisions: memory of the pod", "MiB", ""),
        ),
        runs=1,
    ),
    Benchmark(
        "activator",
        ("-m", "benchmarks.activator", "5000"),
        (
            ("pod_held_mb", "5,000 held requests: added memory of an activator pod", "MB", "< 300"),
            ("post_held_mb", "5,000 held requests: the same with small bodies", "MB", AS_RELEASED),
            ("pod_total_mb", "5,000 held requests: total memory of the pod", "MB", ""),
            ("floor_held_mb", "5,000 held requests: added memory of Envoy alone", "MB", ""),
            ("pod_failed", "5,000 held requests: failures after their release", "", "0"),
            ("up_held_mb", "5,000 held requests: added memory of up --run", "MB", ""),
            ("up_floor_held_mb", "5,000 open requests: added memory of up alone", "MB", ""),
        ),
        runs=1,
    ),
    Benchmark(
        "first-pass",
        ("-m", "benchmarks.first_pass", "10000"),
        (
            ("cpu", "10,000 services in sync, decode and first pass: CPU", "s", ""),
            ("mb", "10,000 services in sync, first pass: memory including input", "MB", ""),
        ),
        runs=1,
    ),
    Benchmark(
        "resync",
        ("-m", "benchmarks.resync", "500"),
        (
            ("cpu_ms", "reconcile of a service in sync: CPU", "ms", ""),
            ("one_to_release", f"the same / {BENCHMARKED_VERSION}", "", "<= 1.05"),
            (
                "two_to_release",
                f"with an additional provider / {BENCHMARKED_VERSION}",
                "",
                "<= 2.2",
            ),
        ),
        runs=1,
    ),
    Benchmark(
        "new-services",
        ("-m", "benchmarks.new_services", "500"),
        (
            ("ready_seconds", "500 new services: time until Ready", "s", ""),
            ("ready_seconds_to_release", f"the same / {BENCHMARKED_VERSION}", "", COST_RATIO),
            ("floor_ready_seconds", "the floor, without a controller", "s", ""),
            ("apiserver_cpu", "500 new services: API server CPU", "s", ""),
            ("apiserver_cpu_to_release", f"the same / {BENCHMARKED_VERSION}", "", COST_RATIO),
            ("floor_apiserver_cpu", "the floor, without a controller", "s", ""),
            ("controller_cpu_to_release", f"controller CPU / {BENCHMARKED_VERSION}", "", ""),
            ("requests", "500 new services: API requests for each", "", ""),
        ),
    ),
    Benchmark(
        "kserve-controller",
        ("-m", "benchmarks.kserve_controller", "500"),
        tuple(
            row
            for key, label, unit in (
                ("ready_seconds", "500 new services: time until Ready", "s"),
                ("ready_cpu", "500 new services: CPU", "s"),
                ("apiserver_cpu", "500 new services: API server CPU", "s"),
                ("restart_seconds", "restart: time until idle", "s"),
                ("restart_cpu", "restart: CPU", "s"),
                ("edit_p50_ms", "edit to route, p50", "ms"),
                ("edit_cpu_ms", "edit to route, CPU", "ms"),
                ("peak_mib", "peak memory", "MiB"),
                ("empty_cpu", "the floor, a start on the empty cluster: CPU", "s"),
                ("empty_mib", "that start: memory", "MiB"),
            )
            for row in ((key, label, unit, ""), (f"{key}_to_kserve", "the same / KServe", "", ""))
        ),
        runs=1,
    ),
    Benchmark(
        "knative-services",
        ("-m", "benchmarks.serving.new_services", "200"),
        (
            ("cpu_ms", "200 new Knative-mode services: controller CPU for each", "ms", ""),
            ("cpu_ms_to_release", f"the same / {BENCHMARKED_VERSION}", "", "<= 1.1"),
            ("reconciles", "200 new Knative-mode services: reconciles for each", "", ""),
            ("writes", "200 new Knative-mode services: writes for each", "", ""),
            ("ready_seconds_to_release", f"time until Ready / {BENCHMARKED_VERSION}", "", ""),
        ),
        runs=1,
    ),
    define_controller_benchmark(1000),
    define_controller_benchmark(10_000),
    define_release_comparison(1000),
    define_release_comparison(10_000),
    Benchmark(
        "kingress",
        ("-m", "benchmarks.kingress", "1000", "10000"),
        (
            ("write_p50_ms", "1,000 KIngresses: the API write alone, p50", "ms", ""),
            ("istio_p50_ms", "1,000 KIngresses, write to served: istio, p50", "ms", ""),
            ("envoy_p50_ms", "1,000 KIngresses, write to served: envoy, p50", "ms", ""),
            ("speedup", "1,000 KIngresses, write to served: istio / envoy", "", ">= 10"),
            ("larger_p50_ms", "10,000 KIngresses, write to served: envoy, p50", "ms", ""),
            ("growth", "write to served, envoy: 10,000 / 1,000", "", "<= 2"),
            ("istio_failures", "1,000 KIngress changes under load: istio failures", "", "0"),
            ("envoy_failures", "1,000 KIngress changes under load: envoy failures", "", "0"),
        ),
        runs=1,
    ),
    Benchmark(
        "scale-to-zero",
        ("-m", "benchmarks.serving", "0"),
        (
            *(
                (f"{name}_{key}", f"{label}: {name}", unit, limit if name == "ingressctl" else "")
                for key, label, unit, limit in SERVING_FIGURES
                for name in ("ingressctl", "knative")
            ),
            ("periodic_ratio", "periodic readiness probe: ingressctl / Knative", "", "<= 1"),
            (
                "warm_rps_ratio",
                "warm requests per second: ingressctl / Knative",
                "",
                THROUGHPUT_RATIO,
            ),
            ("limited_rps_ratio", "the same with containerConcurrency", "", THROUGHPUT_RATIO),
            ("queued_rps_ratio", "the same when most requests wait", "", ">= 0.5"),
            (
                "limited_cpu_ratio",
                "CPU with containerConcurrency: ingressctl / Knative",
                "",
                COST_RATIO,
            ),
            ("queued_cpu_ratio", "the same when most requests wait", "", ""),
        ),
        runs=1,
    ),
    Benchmark(
        "cold-start",
        ("-m", "benchmarks.serving.cold_start"),
        (
            *(
                (f"{name}_{model}_total_ms", f"real node, {label}: {name}", "ms", "")
                for model, label in COLD_MODELS.items()
                for name in ("ingressctl", "knative")
            ),
            *(
                (f"{name}_{key}_ms", f"real node, {label}: {name}", "ms", "")
                for key, label in (
                    ("bare_total", "start of a bare pod"),
                    ("added", "added to a bare pod's start"),
                    ("loading_own", "spent in the activator and the autoscaler"),
                )
                for name in ("ingressctl", "knative")
            ),
            ("own_ratio", "the same: ingressctl / Knative", "", "<= 1"),
            ("loading_ratio", "cold start: ingressctl / Knative", "", COST_RATIO),
            ("probed_ratio", "the same with a periodic readiness probe", "", COST_RATIO),
            ("ingressctl_probed_probe_ms", "from listening to a periodic probe", "ms", "<= 50"),
        ),
        runs=1,
    ),
    Benchmark(
        "serving",
        ("-m", "benchmarks.serving", "1000"),
        (
            ("knative_ready_p50_ms", "pod ready to first response: Knative, p50", "ms", ""),
            ("ingressctl_ready_p50_ms", "pod ready to first response: ingressctl, p50", "ms", ""),
            ("ready_ratio", "pod ready to first response: ingressctl / Knative", "", AS_RELEASED),
            ("periodic_ratio", "the same with a periodic readiness probe", "", "<= 1"),
            ("warm_cpu_ratio", "activator CPU per warm request: ingressctl / Knative", "", "<= 1"),
            ("bare_cpu_ratio", "the floor, a bare Envoy / Knative", "", ""),
            ("warm_rps_ratio", "warm requests per second: ingressctl / Knative", "", ">= 1"),
            (
                "limited_cpu_ratio",
                "with containerConcurrency, CPU: ingressctl / Knative",
                "",
                "<= 1",
            ),
            ("limited_rps_ratio", "the same, requests per second", "", ">= 1"),
            ("ingressctl_warm_errors", "warm requests: failures under load", "", "0"),
            ("ingressctl_limited_errors", "limited requests: failures under load", "", "0"),
            ("knative_memory_mib", "1,000 Services, control plane: Knative", "MiB", ""),
            ("ingressctl_memory_mib", "1,000 Services, control plane: ingressctl", "MiB", ""),
            ("memory_ratio", "1,000 Services, memory: ingressctl / Knative", "", "<= 1"),
            ("fill_ratio", "1,000 Services, time until Ready: ingressctl / Knative", "", ""),
            ("ingressctl_serve_extra_hops", "Serve mode: extra hops per request", "", "0"),
        ),
        runs=1,
        # A warm request runs no Python, so both figures are Envoy's. They differ from Knative's by
        # less than they vary between runs.
        goals=("warm_cpu_ratio", "warm_rps_ratio"),
        seconds=7200,
    ),
    Benchmark(
        "autoscaling",
        ("-m", "benchmarks.autoscaling", "100", "1000"),
        tuple(
            (f"{name}_{size}_{key}", f"{size:,} busy revisions, {name}: {label}", unit, target)
            for size in (100, 1000)
            for name in ("ingressctl", "knative")
            for key, label, unit, target in AUTOSCALER_FIGURES[name]
        ),
        runs=1,
    ),
    Benchmark(
        "admission",
        ("-m", "benchmarks.admission", "10000"),
        (
            ("create_added_p50_ms", "admission, 10,000 services: added to a create, p50", "ms", ""),
            ("create_added_p99_ms", "admission: added to a create, p99", "ms", TAIL_AS_RELEASED),
            ("update_added_p99_ms", "admission: added to an update, p99", "ms", TAIL_AS_RELEASED),
            ("busy_added_p99_ms", "admission: added during resyncs, p99", "ms", TAIL_AS_RELEASED),
            (
                "create_floor_p99_ms",
                "admission: added to a create by empty webhooks, p99",
                "ms",
                "",
            ),
            ("request_cpu_ms", "admission: CPU per request, both webhooks", "ms", AS_RELEASED),
        ),
        goals=("create_added_p99_ms", "update_added_p99_ms", "busy_added_p99_ms"),
    ),
    Benchmark(
        "kserve-rollouts",
        ("-m", "benchmarks.kserve_rollouts", "1000"),
        (
            ("peak_mib", "only rollouts, 1,000 services with plans: peak memory", "MiB", "< 200"),
            ("writes_at_rest", "only rollouts: writes at rest", "", "0"),
            ("webhook_calls_at_rest", "only rollouts: webhook calls at rest", "", "0"),
            ("abort_max_ms", "only rollouts: from an abort to the Route", "ms", "< 1000"),
            ("failure_max_ms", "only rollouts: from a failure to the Route", "ms", "< 1000"),
            ("update_added_p50_ms", "only rollouts: added to an update, p50", "ms", "< 20"),
            ("update_cpu_ms", "only rollouts: CPU per update, both webhooks", "ms", ""),
        ),
        runs=1,
    ),
    define_gate_benchmark(),
    Benchmark(
        "oversized",
        ("-m", "benchmarks.oversized"),
        tuple(
            row
            for reader, cpu_limit in (
                ("webhook", "<= 1"),
                ("update", "<= 1"),
                ("controller", AS_RELEASED),
                ("check", AS_RELEASED),
            )
            for row in (
                (f"{reader}_cpu", f"most expensive object, {reader}: CPU", "s", cpu_limit),
                (f"{reader}_mb", f"most expensive object, {reader}: added memory", "MB", "<= 100"),
            )
        ),
        goals=("webhook_cpu", "update_cpu"),
    ),
    Benchmark(
        "file",
        ("-m", "benchmarks.file_change"),
        (("p50", "up: file change to first response: p50", "ms", "< 100"),),
        runs=1,
    ),
    Benchmark(
        "router-release",
        ("-m", "benchmarks.router.release"),
        (
            (
                "one_to_release",
                f"Sequence, one connection: throughput / {BENCHMARKED_VERSION}",
                "",
                THROUGHPUT_RATIO,
            ),
            ("relay_to_release", "the same for a relay that parses nothing", "", ""),
            ("many_to_release", "the same for the router on 64 connections", "", THROUGHPUT_RATIO),
        ),
        runs=1,
    ),
    *(define_router_benchmark(shape) for shape in graphs.SHAPES),
)
