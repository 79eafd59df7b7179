"""Run ingressctl as the networking layer of real Knative, and Knative's test suites against it."""
