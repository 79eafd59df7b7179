"""Working with real Knative, its CRDs and the output of its test suites."""
