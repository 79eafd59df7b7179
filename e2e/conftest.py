"""Fixtures that give each test module its own cluster, and a summary of start times."""

import contextlib
import itertools
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NoReturn

import pytest

from e2e import charts
from e2e.bed import gateways, prerequisites, releases, timing, versions
from e2e.bed.bed import ALL, CRDS, Bed
from e2e.groups import catalog
from e2e.knative.network_layers import NetworkLayer
from e2e.llama import files as llama_files
from e2e.node import bucket
from e2e.node.node import Node
from e2e.pods.images import kserve_home, table
from e2e.pods.runtime import PodRuntime

# Without this, a failed assertion in a shared scenario shows no values.
pytest.register_assert_rewrite(
    *("e2e.history", "e2e.load", "e2e.replay", "e2e.worlds"),
    *("e2e.gateway_pod", "e2e.public_gateway", "e2e.rollout_gates", "e2e.second_hop"),
    *("e2e.knative.planned_service", "e2e.tutorial", "e2e.callers", "e2e.comparison_gate"),
)

LOGS = Path(__file__).resolve().parents[1] / "build" / "e2e"
"""Logs are kept here, one directory per module, until `make clean`."""


def pytest_addoption(parser: pytest.Parser) -> None:
    """Register the command-line options of the cluster tests."""
    parser.addoption("--istiod-worlds", type=int, default=200, help="configurations to replay")
    parser.addoption("--group", choices=catalog.BY_NAME, help="run only the tests of this group")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Deselect the tests that share a module with the selected group, but not its layers."""
    if name := config.getoption("--group", None):
        group = catalog.BY_NAME[name].repeats or catalog.BY_NAME[name]
        config.hook.pytest_deselected(items=[item for item in items if _find_group(item) != group])
        items[:] = [item for item in items if _find_group(item) == group]


def _find_group(item: pytest.Item) -> catalog.Group | None:
    parameters = item.callspec.params if hasattr(item, "callspec") else {}
    return catalog.find_group(item.path, str(parameters.get("layer", "")))


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Run the cluster tests of a module once for each network layer in its LAYERS."""
    layers = getattr(metafunc.module, "LAYERS", None)
    if layers and "layer" in metafunc.fixturenames:
        metafunc.parametrize("layer", layers, indirect=True, scope="module", ids=str)


@pytest.fixture(scope="module")
def make_bed(request: pytest.FixtureRequest) -> Iterator[Callable[..., Bed]]:
    """Provide a `Bed.start` whose clusters are stopped after the module's last test.

    Its `name` argument names the cluster's log directory.
    """
    logs = LOGS / request.module.__name__.rsplit(".", 1)[-1]
    group = catalog.BY_NAME.get(request.config.getoption("--group", None))
    if group and group.repeats:  # the two may run at the same time
        logs = LOGS / group.name / logs.name
    with contextlib.ExitStack() as started:
        numbers = itertools.count(1)

        def start(*args: Any, name: str = "", **kwargs: Any) -> Bed:
            number = next(numbers)
            log_dir = logs / (name or ("" if number == 1 else str(number)))
            try:
                return started.enter_context(Bed.start(*args, logs=log_dir, **kwargs))
            except prerequisites.UnavailableError as error:
                _skip_or_fail(error)

        yield start


@pytest.fixture(scope="module")
def node(request: pytest.FixtureRequest) -> Iterator[Node]:
    """Provide a cluster with a real node, in the module's CLUSTER_DOMAIN if it has one."""
    logs = LOGS / request.module.__name__.rsplit(".", 1)[-1]
    domain = getattr(request.module, "CLUSTER_DOMAIN", "cluster.local")
    with contextlib.ExitStack() as started:
        try:
            cluster = started.enter_context(Node.boot(logs=logs, cluster_domain=domain))
        except prerequisites.UnavailableError as error:
            _skip_or_fail(error)
        started.enter_context(bucket.serve())
        yield cluster


@pytest.fixture(scope="module")
def layer(request: pytest.FixtureRequest) -> NetworkLayer | None:
    """Provide each of the module's LAYERS in turn, or None if it has none."""
    return getattr(request, "param", None)


@pytest.fixture(scope="module")
def bed(
    request: pytest.FixtureRequest, make_bed: Callable[..., Bed], layer: NetworkLayer | None
) -> Iterator[Bed]:
    """Provide a cluster with the components in the module's PARTS (default: all).

    Each network layer gets a new cluster, with the CRDs of its gateways.
    """
    parts = getattr(request.module, "PARTS", ALL)
    if layer is None:
        yield make_bed(parts)
        return
    charts.require_helm()
    with make_bed(parts, name=str(layer)) as cluster:
        if CRDS not in parts:
            layer.add_crds(cluster)
        yield cluster


@pytest.fixture(scope="module")
def released(request: pytest.FixtureRequest) -> Path | None:
    """Provide a checkout of the commit in the module's RELEASE, or None if it has none."""
    commit = getattr(request.module, "RELEASE", None)
    try:
        return releases.ensure_checkout(commit) if commit else None
    except prerequisites.UnavailableError as error:
        _skip_or_fail(error)


@pytest.fixture(scope="module")
def images(released: Path | None) -> Mapping[str, Sequence[str]]:
    """Provide commands by image pattern. A module overrides this to add its own images.

    The tag `released` runs the module's RELEASE.
    """
    return {"*ingressctl:released": table.build_ingressctl_command(released)} if released else {}


@pytest.fixture(scope="module")
def pods(bed: Bed, images: Mapping[str, Sequence[str]]) -> PodRuntime:
    """Run pods for the module's cluster until it stops."""
    # The gateway's Envoy runs on the host, so the host also takes the gateway Pod's IP.
    hosts = [gateways.DEFAULT_SETTINGS.pod]
    running = PodRuntime(bed.kubeconfig, logs=bed.logs, hosts=hosts, images=images)
    try:
        running.start()
    except prerequisites.UnavailableError as error:
        _skip_or_fail(error)
    bed.processes.append(running)
    return running


@pytest.fixture(scope="session")
def kserve() -> Path:
    """Provide a Python interpreter with the kserve package installed."""
    try:
        return kserve_home.ensure_python()
    except prerequisites.UnavailableError as error:
        _skip_or_fail(error)


@pytest.fixture(scope="session")
def llama() -> tuple[Path, Path]:
    """Provide llama.cpp's server and a model for it."""
    try:
        return llama_files.ensure_server(), llama_files.ensure_model()
    except prerequisites.UnavailableError as error:
        _skip_or_fail(error)


@pytest.fixture(autouse=True)
def _no_part_ended(request: pytest.FixtureRequest) -> Iterator[None]:
    """Fail a test, with the log tail, if a cluster component exited during it."""
    yield
    for name in {"bed", "node"}.intersection(request.fixturenames):
        request.getfixturevalue(name).check()


def _skip_or_fail(error: prerequisites.UnavailableError) -> NoReturn:
    if prerequisites.is_failure():
        text = f"{error} (CI=true requires every component)"
        raise pytest.fail.Exception(text, pytrace=False) from None
    pytest.skip(str(error))


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Print how long each component took to build and start, and the recorded versions."""
    if timing.spans:
        terminalreporter.section("test cluster components")
        for span in timing.spans:
            terminalreporter.write_line(timing.format_span(*span))
    if versions.used:
        terminalreporter.section("versions")
        for component, version in versions.used.items():
            terminalreporter.write_line(f"{component}: {version}")
