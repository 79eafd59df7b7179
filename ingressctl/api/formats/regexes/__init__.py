"""Regular expressions in RE2 syntax, which Envoy and Go share."""
