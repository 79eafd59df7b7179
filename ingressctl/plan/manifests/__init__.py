"""Parse, normalize and serialize manifests, and overlay them on a snapshot."""
