"""Load a command's inputs: manifests, cluster objects, providers and settings."""
