"""An application's tests. `check` runs them outside the checkout, with the installed wheel and its plugin."""

from importlib.metadata import version

import store_client
from store_client import Client


def test_greeting(store):
    store.put("greeting", "hello")
    with Client(timeout=60) as application:  # The STORE_* variables point to the same node and namespace.
        assert application.get("greeting").value == b"hello"


def test_each_test_has_an_empty_namespace(store):
    assert list(store.scan("")) == []


def test_the_package_is_installed():
    assert "site-packages" in store_client.__file__
    assert version("store-client") == store_client.__version__
