"""Objects that are as large as the API server allows, and their cost."""
