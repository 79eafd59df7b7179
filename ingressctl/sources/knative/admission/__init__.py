"""Defaulting, validation and size limits of Knative's kinds, offline and in the webhook."""
