"""Registers a gunicorn server once, in its master process. Usage: gunicorn -c gunicorn_config.py APPLICATION"""

from typing import Any

from store_client import Client


def when_ready(server: Any) -> None:
    address, port = server.LISTENERS[0].getsockname()[:2]  # With 0.0.0.0, use the address that callers can reach.
    server.store = Client()  # Not a global, because SIGHUP loads this file again.
    server.store.register("checkout", address, port, required=False)


def on_exit(server: Any) -> None:
    server.store.close()
