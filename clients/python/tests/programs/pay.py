"""For FailoverLoadIT: an instance of the service pay, or a caller of it. Usage: pay.py PORT instance|caller"""

import signal
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import urlopen

from store_client import Client, StoreError

port, role = int(sys.argv[1]), sys.argv[2]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            status, body = 200, str(port).encode() if role == "instance" else pay.call(post)
        except (StoreError, OSError) as error:
            status, body = 502, repr(error).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *args):
        pass


def post(instance):
    with urlopen(f"http://{instance.endpoint}/", b"", timeout=30) as response:
        return response.read()


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
ThreadingHTTPServer.request_queue_size = 100
with Client() as client, ThreadingHTTPServer(("127.0.0.1", port), Handler) as server:
    pay = client.instances("pay") if role == "caller" else None
    threading.Thread(target=server.serve_forever, daemon=True).start()
    registration = client.register("pay", "127.0.0.1", port, ttl=6) if role == "instance" else None
    try:
        while True:
            time.sleep(1)
    finally:
        if registration:
            registration.drain(3)
