"""Template errors, which callers can catch without importing Jinja2."""


class ProviderTemplateError(ValueError):
    """A template failed to parse or render. The message names the file and line."""
