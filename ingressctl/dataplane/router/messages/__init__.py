"""Processing of headers and bodies on their way between the client and the steps."""
