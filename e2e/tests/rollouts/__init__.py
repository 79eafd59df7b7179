"""Canary commands and progressive rollouts."""
