"""Structural checks of raw objects, and CRD generation."""
