"""Checks of Knative's manifests and ConfigMaps that apply to more than one kind."""
