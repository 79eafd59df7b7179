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
