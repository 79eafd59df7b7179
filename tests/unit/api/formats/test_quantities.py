"""Quantities are formatted as Kubernetes formats them."""

from typing import Any

import pytest

from ingressctl.api.formats import quantities


@pytest.mark.parametrize(
    ("given", "written"),
    [
        (1, "1"),
        (0.5, "500m"),
        ("0.5", "500m"),
        ("1000m", "1"),
        ("1500m", "1500m"),
        ("1000", "1k"),
        ("1000E", "1e21"),
        ("0.1n", "1n"),
        ("-1500m", "-1500m"),
        ("1024Mi", "1Gi"),
        ("2000Mi", "2000Mi"),
        ("1.5Gi", "1536Mi"),
        ("0.5Ki", "512"),
        ("1.0001Ki", "1024102400u"),
        ("0Mi", "0"),
        ("1024Ei", str(2**63 - 1)),
        ("1e3", "1e3"),
        ("1e4", "10e3"),
        ("1.5e3", "1500"),
        ("1e60", "1e60"),
        ("1E", "1E"),
        ("lots", "lots"),
        (None, None),
    ],
)
def test_canonical_form_matches_kubernetes(given: Any, written: Any) -> None:
    assert quantities.canonicalize(given) == written
    assert quantities.canonicalize(written) == written
