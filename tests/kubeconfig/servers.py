"""Loopback servers that record how a client connects: a TLS API server and two proxies."""

import contextlib
import json
import select
import socket
import socketserver
import ssl
import threading
from http.server import BaseHTTPRequestHandler


@contextlib.contextmanager
def serve(handler, **attributes):
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler) as server:
        server.socket.listen(64)
        vars(server).update(attributes, port=server.server_address[1], daemon_threads=True)
        thread = threading.Thread(target=server.serve_forever, args=(0.005,))
        thread.start()
        try:
            yield server
        finally:
            server.shutdown()
            thread.join()


def create_server_context(certificate, client_authority):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    context.load_verify_locations(client_authority)
    context.verify_mode = ssl.CERT_OPTIONAL
    return context


def handle_tls(connection, address, server):
    with (
        contextlib.suppress(OSError),
        server.tls.wrap_socket(connection, server_side=True) as secured,
    ):
        ApiHandler(secured, address, server)


class ApiHandler(BaseHTTPRequestHandler):
    """Records the client's identity and responds with `server.body`."""

    protocol_version = "HTTP/1.1"  # Keep connections open, as an API server does.
    disable_nagle_algorithm = True

    def do_GET(self):
        identity = {
            name.lower(): ",".join(self.headers.get_all(name))
            for name in self.headers
            if name.lower().startswith(("authorization", "impersonate-", "proxy-"))
        }
        if self.connection.getpeercert():
            identity["certificate"] = True
        if self.path.startswith("/prod/api"):
            identity["cluster"] = "prod"
        self.server.requests.append(identity)
        body = json.dumps(self.server.body).encode()
        self.send_response_only(401 if identity in self.server.rejected else 200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        self.server.forms.append(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.do_GET()


class ConnectHandler(BaseHTTPRequestHandler):
    """An HTTP proxy that accepts no credentials, or me:p@ss."""

    def do_CONNECT(self):
        allowed = self.headers["Proxy-Authorization"] in (None, "Basic bWU6cEBzcw==")
        self.send_response_only(200 if allowed else 407)
        self.end_headers()
        if allowed:
            self.server.tunnels.add(f"http {self.path.split(':')[0]}")
            relay(self.connection, self.server.upstream)


class SocksHandler(socketserver.StreamRequestHandler):
    """A SOCKS5 proxy that accepts no credentials, or me:p@ss."""

    def handle(self):
        self.rfile.read(1)
        method = max(self.read_string())
        self.wfile.write(bytes([5, method]))
        if method:
            self.rfile.read(1)
            allowed = (self.read_string(), self.read_string()) == (b"me", b"p@ss")
            self.wfile.write(bytes([1, not allowed]))
            if not allowed:
                return
        is_name = self.rfile.read(4)[3] == 3
        host = self.read_string().decode() if is_name else socket.inet_ntoa(self.rfile.read(4))
        self.rfile.read(2)
        self.server.tunnels.add(f"socks {host}")
        self.wfile.write(bytes([5, 0, 0, 1]) + bytes(6))
        relay(self.connection, self.server.upstream)

    def read_string(self):
        return self.rfile.read(self.rfile.read(1)[0])


def relay(client, port):
    """Tunnel to the test's API server, whichever destination the client requested."""
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as upstream:
        while True:
            for source in select.select([client, upstream], [], [])[0]:
                if not (data := source.recv(65536)):
                    return
                (upstream if source is client else client).sendall(data)
