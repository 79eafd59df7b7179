"""The provider meets ingressctl's contract."""

import pytest
from my_gateway import provider

from ingressctl.providers import contract


@pytest.mark.parametrize("case", contract.CASES, ids=str)
def test_contract(case: contract.Case) -> None:
    contract.verify(provider, case)
