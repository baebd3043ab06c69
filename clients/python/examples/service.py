"""A web service that registers, follows its configuration and calls another service. Usage: service.py PORT CACHE"""

import signal
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import urlopen

from store_client import Client, ConfigVersion, StoreError

fee = 0


def apply(version: ConfigVersion) -> None:
    global fee
    fee = int(version.document()["fee"])  # An exception rejects the version.


class Checkout(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        try:
            with prices.call(lambda to: urlopen(f"http://{to.endpoint}/", timeout=5)) as response:
                total = int(response.read()) + fee
        except StoreError, OSError:
            return self.send_error(503)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{total}\n".encode())


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
with Client() as client, ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Checkout) as server:
    port, cache = server.server_port, sys.argv[2]
    if not client.config("checkout", "app.yaml", apply, cache=cache).current:
        sys.exit("checkout/app.yaml is missing, or has no valid fee")
    prices = client.instances("prices", cache=cache)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    registration = client.register("checkout", "127.0.0.1", port, required=False)
    try:
        while True:
            time.sleep(1)  # signal.pause() could miss a signal that arrives just before it.
    finally:
        registration.drain(1)  # Keeps serving while the callers move away.
        server.shutdown()
