"""A WSGI application. BEFORE_FORK says what it does with its client when it is imported."""

import os

from store_client import Client

client = Client()
settings = {}
if os.environ["BEFORE_FORK"] == "used":
    client.put("imported", "")
    config = client.config("g", "n", lambda version: settings.update(content=version.content), instance="i")


def application(environ, start_response):
    start_response("200 OK", [])
    if environ["PATH_INFO"] == "/settings":
        return [f"{os.getpid()} {settings['content']}".encode()]
    try:
        client.put("requests", str(os.getpid()))
        with client.config("g", "n") as own:
            return [f"{os.getpid()} {own.current.content}".encode()]
    except RuntimeError as error:
        return [f"{os.getpid()} {error}".encode()]
