"""Read which tokens an Istio RequestAuthentication demands of every request."""

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.refs import Raw


def list_required_tokens(policy: Raw) -> list[Raw]:
    """Return the JWT rules that reject a request without a token. The others only validate one."""
    rules = list_items(policy.get("spec"), "jwtRules")
    return [rule for rule in rules if rule.get("presence") == "REQUIRED"]
