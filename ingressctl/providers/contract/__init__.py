"""The contract that every provider must meet, for its author to run with any test framework.

Call `verify(provider, case)` for each of `CASES`. No command imports this package.
"""

from ingressctl.providers.contract.cases import CASES, Case
from ingressctl.providers.contract.verification import ContractError, verify

__all__ = ["CASES", "Case", "ContractError", "verify"]
