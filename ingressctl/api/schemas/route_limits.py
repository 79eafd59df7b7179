"""The limits of the HTTPRoute CRD that a service is checked against before it has any route."""

MAX_BACKEND_REFS = 16
