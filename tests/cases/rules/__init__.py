"""Tests of KServe behaviour that must stay covered when INGRESSCTL_CASES is unset."""
