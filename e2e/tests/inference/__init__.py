"""Downloading models and sending requests to model servers."""
