"""Run ingressctl as Knative's networking layer or in its place, and Knative's test suites."""
