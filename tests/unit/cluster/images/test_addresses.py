"""Which addresses the resolver refuses. No test here opens a connection."""

import pytest

from ingressctl.cluster.images import addresses


@pytest.mark.parametrize(
    "host", ["169.254.1.1", "::ffff:169.254.1.1", "fe80::1%eth0", "0.0.0.0", "::", "224.0.0.1"]
)
def test_link_local_and_reserved_addresses_are_refused(host):
    with pytest.raises(addresses.ForbiddenAddressError):
        addresses.check(host)


@pytest.mark.parametrize("host", ["10.0.0.1", "127.0.0.1", "2001:db8::1", "example.com"])
def test_other_hosts_are_allowed(host):
    assert addresses.check(host) is None


@pytest.mark.parametrize(
    "host",
    ["10.0.0.1", "100.64.0.1", "127.0.0.1", "fd00::1", "::ffff:10.0.0.1", "64:ff9b::a00:1", ""],
)
def test_cluster_and_translated_addresses_are_not_public(host):
    assert not addresses.is_public(host)


@pytest.mark.parametrize("host", ["1.2.3.4", "2600::1", "64:ff9b::102:304"])
def test_global_addresses_are_public(host):
    assert addresses.is_public(host)
