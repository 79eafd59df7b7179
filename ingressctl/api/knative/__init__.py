"""Configuration of Knative Serving."""
