"""Compares the client with its releases, without a node. clients/record-release runs this file to record one."""

import dataclasses
import importlib
import inspect
import os
import pkgutil
import re
import shutil
import sys
import types
import typing
from pathlib import Path

import pytest
import store_client
from store_client import Client, StoreError

CLIENTS = Path(__file__).parents[2]
RELEASED = Path(__file__).parent / "released"
API = RELEASED / "api.txt"
PROTOCOLS = {f"__{prefix}{name}__" for prefix in ("", "a") for name in ("enter", "exit", "iter", "next")}
PROTOCOLS |= {"__await__", "__bool__", "__len__"}


@pytest.fixture(autouse=True)
def environment(monkeypatch):
    """Replaces the fixture of conftest.py, which starts a node."""
    for name in [name for name in os.environ if name.startswith("STORE_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("no_proxy", "127.0.0.1")


def test_released_names_keep_their_signatures():
    assert broken_promises() == []


def test_only_a_change_with_an_upgrade_step_since_the_release_is_permitted():
    changelog = """## Unreleased
### Breaking changes
| change | upgrade step |
|---|---|
| `Client.get` and `Lock` are gone | Use `Client.scan`. |
| `Client.put` is gone | |
### Added
| `Client.txn` | is new |
## 1.1.0, 2027-02-01
### Breaking changes
| `Lease` is gone | Use a lock. |
## 1.0.0, 2027-01-01
### Breaking changes
| `Client.delete` is gone | Keep the key. |
"""
    permitted = ["Client.get() -> Entry", "Client.get accepts revision", "Lock is a object", "Lease"]
    refused = ["Client.get_all()", "Client.scan()", "Client.put()", "Client.txn()", "Client.delete()", "aio.Lock"]
    assert unlisted(permitted + refused, changelog, "1.0.0") == refused


@pytest.mark.parametrize("commit", sorted(path.name for path in RELEASED.iterdir() if path.is_dir()))
def test_an_offline_client_starts_from_a_released_cache(commit, closed_port, tmp_path, monkeypatch):
    monkeypatch.setattr("store_client._config.FALLBACK_SECONDS", 0.05)
    with Client(closed_port, namespace="shop", timeout=0.1) as client:
        subscribe(client, shutil.copytree(RELEASED / commit, tmp_path / "cache"))


def broken_promises():
    missing = sorted(set(API.read_text().splitlines()) - set(describe_package()))
    changelog = (CLIENTS.parent / "CHANGELOG.md").read_text(encoding="utf-8")
    return unlisted(missing, changelog, (CLIENTS / "released-version").read_text().strip())


def unlisted(lines, changelog, release):
    """Returns the lines whose name is in no table of breaking changes above the release, or has no upgrade step."""
    newer = changelog[: changelog.index(f"\n## {release},")]
    tables = "".join(re.findall(r"(?m)^### Breaking changes\n((?:(?!#).*\n)*)", newer + "\n"))
    changes = "".join(re.findall(r"(?m)^\|([^|\n]*)\| *[^|\s]", tables))
    return [line for line in lines if f"`{re.match(r'[\w.]+', line)[0]}`" not in changes]


def subscribe(client, cache):
    limits = client.config("pay", "limits.yaml", cache=cache).current
    assert (limits.version, limits.content, limits.data(), limits.secret) == (1, "max: 1", {"max": 1}, False)
    password = client.config("pay", "password", cache=cache, cache_secrets=True).current
    assert (password.content, password.secret) == ("hunter2", True)
    assert client.config("pay", "missing", cache=cache).current is None
    web = client.instances("web", cache=cache).pick()
    assert (web.node, web.id, web.endpoint, web.ports["admin"]) == ("host-1", "a", "127.0.0.1:8080", 8081)
    assert (web.weight, web.version, web.zone, web.tags, web.metadata) == (70, "1.2", "z1", ("blue",), {"k": "v"})


def describe_package():
    """Yields one line for each fact that a program can depend on, so that a compatible addition only adds lines."""
    found = [module.name for module in pkgutil.walk_packages(store_client.__path__, "store_client.")]
    for path in ["store_client", *(path for path in found if "._" not in path)]:
        module = importlib.import_module(path)
        prefix = f"{path}.".removeprefix("store_client.")
        if hasattr(module, "__all__"):
            for name in module.__all__:
                yield from describe(prefix + name, getattr(module, name))
        elif path.endswith("_pb2"):  # The server's ReleasedProtosTest compares the fields and the methods.
            file = module.DESCRIPTOR
            yield from (prefix + name for name in [*file.message_types_by_name, *file.enum_types_by_name])
        else:
            own = [name for name, value in vars(module).items() if getattr(value, "__module__", None) == path]
            yield from (prefix + name for name in own if not name.startswith("_"))
    yield from (f"StoreError.{name}" for name in vars(StoreError("INTERNAL", "")) if not name.startswith("_"))


def describe(name, value):
    if inspect.isclass(value):
        yield from describe_class(name, value)
    elif isinstance(value, property):
        yield f"{name}: {type_name(inspect.signature(value.fget).return_annotation)}"
    elif callable(value):
        yield from describe_function(name, value)
    else:
        yield name


def describe_class(name, cls):
    yield from (f"{name} is a {base.__name__}" for base in cls.__mro__ if "store_client" not in base.__module__)
    fields = {field.name: field.type for field in dataclasses.fields(cls)} if dataclasses.is_dataclass(cls) else {}
    yield from (f"{name}.{field}: {type_name(kind)}" for field, kind in fields.items() if not field.startswith("_"))
    if fields or cls.__name__ in ("Client", "StoreError"):  # Only the client creates the other classes.
        yield from describe_function(name, cls.__init__)
    for member in {member for base in cls.__mro__ if "store_client" in base.__module__ for member in vars(base)}:
        if member in PROTOCOLS or not (member.startswith("_") or member in fields):
            yield from describe(f"{name}.{member}", getattr(cls, member))


def describe_function(name, function):
    """The required parameters share a line, so that a further one is a change. Each optional one has its own."""
    signature = inspect.signature(function)
    required = []
    for position, parameter in enumerate(each for each in signature.parameters.values() if each.name != "self"):
        place = position if parameter.kind == parameter.POSITIONAL_OR_KEYWORD else parameter.kind.description
        text = f"[{place}] {parameter.name}: {type_name(parameter.annotation)}"
        if parameter.default is parameter.empty:
            required.append(text)
        else:
            yield f"{name} accepts {text} = {parameter.default!r}"
    awaited = "async " if inspect.iscoroutinefunction(function) else ""
    yield f"{name}({', '.join(required)}) -> {awaited}{type_name(signature.return_annotation)}"


def type_name(kind):
    """Prints an annotation without its modules, and with the members of a union in order."""
    if isinstance(kind, list):
        return f"[{', '.join(map(type_name, kind))}]"
    origin, arguments = typing.get_origin(kind), list(typing.get_args(kind))
    if origin is typing.Union:
        return " | ".join(sorted(map(type_name, arguments)))
    if origin:
        return type_name(origin) + type_name(arguments)
    return "None" if kind is types.NoneType else getattr(kind, "__name__", str(kind))


if __name__ == "__main__":
    assert not (broken := broken_promises()), broken
    API.write_text("\n".join(sorted(set(describe_package()))) + "\n")
    with Client() as connected:
        subscribe(connected, RELEASED / sys.argv[1])
