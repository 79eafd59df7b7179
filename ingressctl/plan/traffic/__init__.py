"""Report what a change does to traffic, by comparing route tables."""
