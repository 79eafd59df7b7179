"""Record the routes of real manifests for the provider contract."""
