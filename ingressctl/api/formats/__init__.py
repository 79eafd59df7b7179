"""Parsers for the value formats used in manifests: templates, durations, URLs and more."""
