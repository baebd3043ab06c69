"""The Python service of the production example. Each request calls a bank with a password. Usage: refunds.py PORT"""

import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import Request, urlopen

from store_client import Client, ConfigVersion

bank: tuple[str, str]


def apply(version: ConfigVersion) -> None:
    global bank
    settings = version.document()
    bank = settings["url"], settings["password"]  # An exception rejects the version.


class Refunds(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        url, password = bank
        try:
            urlopen(Request(url, headers={"X-Password": password}), timeout=30).close()
        except OSError:
            return self.send_error(502)
        self.send_response(200)
        self.end_headers()


with Client() as client:
    if not client.config("backoffice", "bank.yaml", apply, instance="refunds-1", resolve=True).current:
        sys.exit("backoffice/bank.yaml is missing or invalid")
    ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Refunds).serve_forever()
