"""A TCP relay between two loopback ports, which runs until its input is closed. Usage: relay.py PORT SERVER_PORT"""

import contextlib
import socket
import sys
import threading


def copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def serve(listener: socket.socket, server_port: int) -> None:
    while True:
        client, _ = listener.accept()
        server = socket.create_connection(("127.0.0.1", server_port))
        for direction in ((client, server), (server, client)):
            threading.Thread(target=copy, args=direction, daemon=True).start()


if __name__ == "__main__":
    listener = socket.create_server(("127.0.0.1", int(sys.argv[1])))
    threading.Thread(target=serve, args=(listener, int(sys.argv[2])), daemon=True).start()
    print("listening", flush=True)
    sys.stdin.read()
