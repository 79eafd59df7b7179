"""Admission webhooks and schemas."""
