"""Decide whether a cluster would accept a user's or a provider's route, gateway or mesh policy.

Each kind has one schema, built from the parts in `schema`. It combines the limits of the kind's CRD
with the rules of the webhook behind it. `e2e/tests/validation` compares the verdicts with those
of a real API server and of Istio's webhook, for randomly mutated objects.
"""
