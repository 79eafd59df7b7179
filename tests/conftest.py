"""Hypothesis settings and command-line options shared by all tests."""

import gc
import os
import ssl

import pytest
from hypothesis import HealthCheck, settings

from ingressctl.reconcile.resources import kinds
from tests.cases import case_loader, summary

settings.register_profile(
    "shared",
    deadline=None,  # tests never assert absolute times: the machine is shared
    suppress_health_check=[HealthCheck.too_slow],
    # Use fixed examples so that results are reproducible. Set INGRESSCTL_FUZZ=N to search for new
    # ones.
    derandomize="INGRESSCTL_FUZZ" not in os.environ,
)
settings.load_profile("shared")


def pytest_addoption(parser: pytest.Parser) -> None:
    """Register the command-line options of the test suites."""
    parser.addoption("--truth-worlds", default=80, help="generated clusters to test on Envoy")


def pytest_configure() -> None:
    """Stop before collection if INGRESSCTL_CASES names a missing folder."""
    try:
        case_loader.get_upstream_folder()
    except case_loader.CaseFolderError as error:
        raise pytest.UsageError(str(error)) from error


def pytest_sessionstart() -> None:
    """Collect garbage rarely. With the default thresholds, it takes a fifth of test collection."""
    gc.set_threshold(50_000, 50, 1000)


def pytest_collection_finish() -> None:
    """Keep the collector from rescanning the modules and tests, which live until the end."""
    gc.freeze()


@pytest.fixture(autouse=True)
def forget_custom_kinds():
    """A command that loads a custom provider registers its kinds for the whole process."""
    known = set(kinds.BY_IDENTITY)
    yield
    for kind in kinds.BY_IDENTITY.keys() - known:
        del kinds._registered[kind]


@pytest.fixture(scope="session", autouse=True)
def skip_system_roots():
    """Load root certificates only if a test names its own. The system's take 50 ms per client."""
    load, inherited = ssl.SSLContext.load_default_certs, os.environ.get("SSL_CERT_FILE")

    def load_if_named(*args):
        if os.environ.get("SSL_CERT_FILE") != inherited:
            load(*args)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ssl.SSLContext, "load_default_certs", load_if_named)
        yield


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Report the omitted cases. The xdist controller does not load nested conftest files."""
    summary.report(terminalreporter)
