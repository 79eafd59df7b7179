"""Conditions, and the routes and route status that are stored in a cluster."""
