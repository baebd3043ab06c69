"""A TCP balancer in front of the node, and client certificates with a lifetime in seconds."""

import socket
import subprocess
import threading
import time
from contextlib import suppress


class Link:
    """One connection through a balancer. It drops the bytes of a direction that is not in `passes`."""

    def __init__(self, near, far, passes):
        self.passes, self.open = passes, True
        self._ends = near, far
        for arguments in ((near, far, "requests"), (far, near, "responses")):
            threading.Thread(target=self._copy, args=arguments, daemon=True).start()

    def _copy(self, source, target, direction):
        with suppress(OSError):
            while data := source.recv(1 << 16):
                if direction in self.passes:
                    target.sendall(data)
        self.close()

    def close(self):
        self.open = False
        for end in self._ends:
            with suppress(OSError), end:
                end.shutdown(socket.SHUT_RDWR)


class Balancer:
    """Forwards connections to one address. A hung connection looks like one to a stopped process."""

    def __init__(self, upstream, host="127.0.0.1", port=0):
        self.links = []
        self.refusing = False
        self._hang_next = 0
        self._upstream = "127.0.0.1", int(upstream.rpartition(":")[2])
        self._listener = socket.create_server((host, port))
        self.port = self._listener.getsockname()[1]
        self.endpoint = f"{host}:{self.port}"
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        with suppress(OSError):
            while True:
                near = self._listener.accept()[0]
                if self.refusing:
                    near.close()
                    continue
                passes = () if self._hang_next > 0 else ("requests", "responses")
                self._hang_next -= 1
                self.links.append(Link(near, socket.create_connection(self._upstream), passes))

    def hang(self, and_next=0):
        self._hang_next = and_next
        for link in self.links:
            link.passes = ()

    def reset(self):
        for link in self.links.copy():
            link.close()

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        with suppress(OSError), self._listener:
            self._listener.shutdown(socket.SHUT_RDWR)
        self.reset()


_CA_SETTINGS = """[ca]
default_ca = test
[test]
database = index
new_certs_dir = .
rand_serial = yes
default_md = sha256
policy = names
x509_extensions = client
[names]
commonName = supplied
[client]
extendedKeyUsage = clientAuth
"""


def issue(node, directory, user, seconds, algorithm="ec -pkeyopt ec_paramgen_curve:P-256"):
    """Issues a certificate, and points the link `current` to its directory, as Kubernetes does with a secret."""
    issued = directory / f"issued-{time.monotonic_ns()}"
    issued.mkdir()
    (issued / "index").touch()
    (issued / "settings").write_text(_CA_SETTINGS)
    start, end = (time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + offset)) for offset in (-60, seconds))
    for command in (
        f"req -new -newkey {algorithm} -nodes -keyout key.pem -subj /CN={user} -out request",
        f"ca -batch -config settings -cert {node.ca} -keyfile {node.ca.with_name('ca-key.pem')} -in request "
        f"-out cert.pem -startdate {start} -enddate {end}",
    ):
        subprocess.run(["openssl", *command.split()], cwd=issued, check=True, capture_output=True)
    (directory / "next").symlink_to(issued)
    current = (directory / "next").replace(directory / "current")
    return {"cert": current / "cert.pem", "key": current / "key.pem", "token": ""}
