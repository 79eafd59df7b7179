"""The delta xDS (ADS) server: sessions, acknowledgements and backend draining."""
