"""Decide whether a cluster would accept a user's or a provider's route, gateway or mesh policy.

Each kind has one schema, built from the parts in `schema`. It combines the limits of the kind's CRD
with the rules of the webhook behind it. `e2e/tests/validation` compares the verdicts with those
of a real API server and of Istio's webhook, for randomly mutated objects.

`check` applies the same rules, those of the tested versions, to the objects that users write. A
Gateway API object is an error only if both the standard and the experimental channel reject it. The
locality settings of a DestinationRule are not validated, and of an HTTPProxy only the actions of
its routes. A null in a list or map is an error (IC1301) even where the API server would drop it.
"""
