"""The controller and the simulation in place of Knative Serving."""
