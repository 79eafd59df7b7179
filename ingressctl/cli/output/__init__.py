"""Format and print command results as text, tables, JSON, YAML and diagrams."""
