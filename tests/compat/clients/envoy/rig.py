"""Test support: the command line, backend instances that record their requests, and an Envoy process."""
import http.client
import json
import os
import socket
import subprocess
import threading
import time
from collections import Counter, namedtuple
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

WORK = os.environ["WORK"]
BASE_PORT = int(os.environ["BASE_PORT"])
# Shorter than the 15 s after which Envoy stops waiting for a resource and continues without it.
PATIENCE_SECONDS = 10

Answer = namedtuple("Answer", "status headers instance")
Request = namedtuple("Request", "path headers certificate")


def store(*arguments, text=None):
    done = subprocess.run([os.environ["STORE"], *arguments], input=text, capture_output=True, text=True, timeout=300)
    if done.returncode != 0:
        raise AssertionError(f"store {' '.join(arguments)}: {done.stderr}")
    return done.stdout


def until(what, holds, seconds=PATIENCE_SECONDS):
    end = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > end:
            raise AssertionError(f"timed out after {seconds} s waiting until {what}\n{store('xds', 'clients', '-o', 'json')}")
        time.sleep(0.002)


class Answering(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        instance = self.server
        if instance.dead:
            self.close_connection = True
            return
        certificate = self.connection.getpeercert() if instance.tls else None
        instance.requests.append(Request(self.path, self.headers, certificate))
        time.sleep(instance.slow)
        if self.headers["upgrade"]:
            self.send_response(101)
            self.send_header("connection", "upgrade")
            self.send_header("upgrade", self.headers["upgrade"])
        else:
            self.send_response(instance.status)
            self.send_header("content-length", "0")
        self.send_header("instance", instance.name)
        self.end_headers()

    do_POST = do_GET

    def log_message(self, *arguments):
        pass


class Instance(ThreadingHTTPServer):
    """A backend that responds with its name and records the requests. It can be made slow or failing."""

    request_queue_size = 128

    def __init__(self, name, status=200, slow=0, tls=None):
        super().__init__(("127.0.0.1", 0), Answering)
        self.name, self.status, self.slow, self.tls, self.dead, self.requests = name, status, slow, tls, False, []
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def register(self, service, *flags):
        store("service", "register", service, f"127.0.0.1:{self.server_port}", "--node", self.name, *flags)
        return self

    def die(self):
        self.dead = True
        self.shutdown()
        self.server_close()

    def handle_error(self, request, address):
        """Ignores errors, since a proxy closes the connection to a backend that responds too late."""


class Envoy:
    """An Envoy process, started with the file that `store xds bootstrap` prints, plus an admin port for the tests."""

    def __init__(self, node, *flags, api="DELTA_GRPC"):
        with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
            self.port, self.admin_port = one.getsockname()[1], other.getsockname()[1]
        text = store("xds", "bootstrap", "--for", "envoy", "--node", node, "--listen", f"127.0.0.1:{self.port}", *flags)
        with open(f"{WORK}/{node}.json", "w") as file:
            file.write(text.replace("DELTA_GRPC", api))
        admin = {"admin": {"address": {"socket_address": {"address": "127.0.0.1", "port_value": self.admin_port}}}}
        self.process = subprocess.Popen([
            "envoy", "-c", f"{WORK}/{node}.json", "--config-yaml", json.dumps(admin), "--concurrency", "1",
            "--disable-hot-restart", "--log-level", os.environ.get("ENVOY_LOG", "error")])

    def end(self):
        self.process.kill()
        self.process.wait()

    def call(self, host, path="/", method="GET", **headers):
        response, _ = request(self.port, method, path, {"host": host, **headers})
        return Answer(response.status, response.headers, response.headers["instance"]) if response else Answer(0, {}, None)

    def tally(self, host, calls, at_once=1, **more):
        """Counts the responses by instance, and the failures by status."""
        with ThreadPoolExecutor(at_once) as pool:
            answers = pool.map(lambda _: self.call(host, **more), range(calls))
            return Counter(answer.instance if answer.status == 200 else answer.status for answer in answers)

    def admin(self, path):
        return request(self.admin_port, "GET", path, {})[1]

    def count(self, pattern):
        """The sum of Envoy's counters whose names match."""
        return sum(int(line.split()[-1]) for line in self.admin(f"/stats?filter={pattern}").splitlines())


def request(port, method, path, headers, body=None):
    """Returns the response and its body, or None if Envoy is not listening."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE_SECONDS)
    try:
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        return response, response.read().decode()
    except ConnectionRefusedError:
        return None, ""
    finally:
        connection.close()
