"""The repository gate: its project file, acceptance tokens and results."""
