"""Parsing --backend and resolving route targets."""

import pytest

from ingressctl.core.model import External, Service
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy.upstream.service_discovery import Address, EndpointSliceResolver
from ingressctl.proxy.local import backends
from ingressctl.proxy.local.backends import InvalidBackendError, LocalFacts


def test_a_backend_names_service_namespace_and_address() -> None:
    override = backends.parse("m-predictor.team-a=127.0.0.1:9000")
    assert (override.name, override.namespace) == ("m-predictor", "team-a")
    assert override.addresses == (Address("127.0.0.1", 9000),)


def test_without_a_namespace_it_is_for_any() -> None:
    override = backends.parse("m=[::1]:9000")
    assert override.addresses == (Address("::1", 9000),)
    assert override.matches(Service("a", "m"))
    assert override.matches(Service("b", "m"))
    assert not override.matches(Service("a", "n"))


@pytest.mark.parametrize(
    "text",
    ["", "m", "m=", "m=1.2.3.4", "m=1.2.3.4:x", "=1.2.3.4:80", "m=1.2.3.4:0", "m=1.2.3.4:99999"],
)
def test_invalid_backend_is_rejected(text: str) -> None:
    with pytest.raises(
        InvalidBackendError, match=r"SERVICE\[.NAMESPACE\]=HOST:PORT|between 1 and 65535"
    ):
        backends.parse(text)


def test_a_host_without_address_is_refused() -> None:
    with pytest.raises(InvalidBackendError, match="cannot resolve host"):
        backends.parse("m=no-such-host.invalid:80")


def test_backend_flag_overrides_endpoints_in_files() -> None:
    override = backends.parse("m.ns=127.0.0.1:9000")
    facts = LocalFacts(EndpointSliceResolver.of(Snapshot.of(())), (override,))
    assert facts.addresses(Service("ns", "m"), 80) == (Address("127.0.0.1", 9000),)
    assert facts.addresses(Service("other", "m"), 80) == ()
    assert facts.addresses(External("m.ns"), 80) == ()
