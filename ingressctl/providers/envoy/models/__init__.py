"""The model host: one OpenAI endpoint that selects a service by the body's `model`."""
