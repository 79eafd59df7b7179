"""The traffic report does not predict a 404 for a rule that it cannot evaluate."""

from tests.cli.cli_runner import run

ROUTE = """
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: shop, namespace: shop}
spec:
  hosts: [shop.example.com]
  gateways: [istio-system/public]
  http:
"""


def test_a_delegate_outside_the_input_is_unknown(tmp_path):
    base, edited = tmp_path / "base", tmp_path / "edited.yaml"
    base.mkdir()
    (base / "route.yaml").write_text(ROUTE + "  - route: [{destination: {host: web}}]")
    edited.write_text(ROUTE + "  - delegate: {name: web, namespace: elsewhere}")
    result = run("preview", "-f", str(edited), "--against", str(base), "-o", "traffic")
    assert "unknown (uses a delegate that is not in the input)" in result.out
    assert "IC3501" not in result.out + result.err
