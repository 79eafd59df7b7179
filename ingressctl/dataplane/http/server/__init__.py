"""An HTTP/1.1 server with request queueing, backpressure and graceful shutdown."""
