"""Helpers for the text that users read: field paths, hints, diffs, masking and escaping."""
