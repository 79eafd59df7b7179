"""NO_PROXY follows the rules of Go's net/http. No connection is made."""

import pytest
from yarl import URL

from ingressctl.cluster.client.kubeconfig.proxies import select_proxy


@pytest.mark.parametrize(
    ("host", "matching", "other"),
    [
        ("api.a.test", "*", ""),
        ("api.a.test", "b.test, A.TEST", "pi.a.test"),
        ("api.a.test", ".a.test", ".api.a.test"),
        ("api.a.test", "*.a.test", "*a.test"),
        ("api.a.test", "api.a.test:443", "api.a.test:6443"),
        ("192.0.2.1", "192.0.2.0/24", "192.0.2.128/25,::/0"),
        ("192.0.2.1:6443", "192.0.2.1:6443", ".2.1,:6443"),
        ("[2001:db8::1]", "2001:db8::/32", "2001:db8::2"),
        ("[2001:db8::1]", "[2001:db8::1]:443", "[2001:db8::1]:1"),
    ],
)
def test_no_proxy(monkeypatch, host, matching, other):
    monkeypatch.setenv("HTTPS_PROXY", "proxy.test:3128")
    monkeypatch.delenv("no_proxy", raising=False)
    for value, expected in ((matching, None), (other, URL("http://proxy.test:3128"))):
        monkeypatch.setenv("NO_PROXY", value)
        assert select_proxy(URL(f"https://{host}")) == expected
