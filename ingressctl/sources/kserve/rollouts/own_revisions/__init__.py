"""Run a canary in Knative mode, where ingressctl writes the Knative Services."""
