"""An asyncio HTTP server and client. `interfaces` defines the types that they share."""
