"""The Python service of the production example. Each request calls a bank with a password. Usage: refunds.py PORT"""

import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import Request, urlopen

from store_client import Client, ConfigVersion

bank: tuple[str, str, int]


def apply(version: ConfigVersion) -> None:
    global bank
    settings = version.document()
    print("received limit", settings["limit"], flush=True)
    bank = settings["url"], settings["password"], int(settings["limit"])  # An exception rejects the version.


class Refunds(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        url, password, limit = bank
        try:
            urlopen(Request(url, headers={"X-Password": password}), timeout=30).close()
        except OSError:
            return self.send_error(502)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"refunded, limit {limit}\n".encode())


with Client() as client, ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Refunds) as server:
    if not client.config("pay", "refunds.yaml", apply, resolve=True).current:
        sys.exit("pay/refunds.yaml is missing or invalid")
    client.register("refunds", "127.0.0.1", server.server_port)
    server.serve_forever()
