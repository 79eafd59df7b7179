"""`up` picks the ports of its servers before any of them listens."""

from ingressctl.proxy.local import envoy


def test_no_port_is_picked_twice():
    """On its own, the kernel repeats dozens of ports among this many."""
    ports = [envoy.claim_port(0) for _ in range(1000)]
    assert len(set(ports)) == len(ports)


def test_a_named_port_can_be_claimed_again():
    port = envoy.claim_port(0)
    assert envoy.claim_port(port) == port
