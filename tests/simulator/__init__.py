"""A deterministic cluster around the real controller. CONTRIBUTING.md describes its use."""
