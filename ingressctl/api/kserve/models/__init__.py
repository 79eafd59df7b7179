"""Pydantic models of KServe's kinds, used for admission and to generate the CRDs.

Class docstrings become the CRD descriptions that `kubectl explain` shows.
"""
