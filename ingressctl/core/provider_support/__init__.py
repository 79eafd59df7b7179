"""The installed providers, their optional members, and the features that they cannot express."""
