"""The HTML route map."""
