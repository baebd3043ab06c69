"""The immutable values that applications pass to the client and get from it."""

import json
from collections.abc import Mapping
from dataclasses import KW_ONLY, dataclass, field
from typing import Any, Literal, NamedTuple

from ._profiles import common_values


class Entry(NamedTuple):
    """A key with its value. `version` counts the puts since its creation, and `lease` is 0 if it has none."""

    key: bytes
    value: bytes
    version: int
    create_revision: int
    mod_revision: int
    lease: int


@dataclass(frozen=True)
class Event:
    """A put or a deletion of one key, at the revision `entry.mod_revision`."""

    entry: Entry
    deleted: bool


@dataclass(frozen=True)
class Snapshot:
    """All watched keys at one revision. It replaces everything that the watch has delivered before."""

    entries: tuple[Entry, ...]
    revision: int


@dataclass(frozen=True)
class Fence:
    """The condition that a fencing token still holds its lock."""

    lock: str
    token: int


@dataclass(frozen=True)
class Compare:
    """A condition of a transaction. For a missing key, numbers compare as 0, and a value compare is false."""

    key: str | bytes
    target: Literal["value", "version", "create_revision", "mod_revision", "lease"]
    operator: Literal["==", "!=", "<", "<=", ">", ">="]
    operand: str | bytes | int


@dataclass(frozen=True)
class Put:
    """A put in a transaction."""

    key: str | bytes
    value: str | bytes
    _: KW_ONLY
    lease: int = 0


@dataclass(frozen=True)
class Delete:
    """A deletion in a transaction."""

    key: str | bytes
    _: KW_ONLY
    prefix: bool = False


@dataclass(frozen=True)
class Get:
    """A read of one key in a transaction."""

    key: str | bytes


@dataclass(frozen=True)
class TxnResult:
    """The result of a transaction. `entries` has one element for each `Get` of the branch that ran."""

    succeeded: bool
    revision: int
    entries: tuple[Entry | None, ...]


@dataclass(frozen=True)
class Instance:
    """An instance of a service. `port` is its first port, or 0 if it has none; `ports` has all of them by name."""

    id: str
    node: str
    address: str
    port: int
    weight: int
    version: str
    zone: str
    tags: tuple[str, ...]
    ports: Mapping[str, int] = field(hash=False)
    metadata: Mapping[str, str] = field(hash=False)

    @property
    def endpoint(self) -> str:
        """`host:port`, as a URL needs it."""
        return f"[{self.address}]:{self.port}" if ":" in self.address else f"{self.address}:{self.port}"


@dataclass(frozen=True)
class Leader:
    """The leader of an election, with the value that it publishes and its fencing token."""

    value: bytes
    token: int


@dataclass(frozen=True)
class ConfigVersion:
    """A version of a configuration entry. `cached` means that the cluster has not confirmed it since the start."""

    group: str
    name: str
    version: int
    deleted: bool
    secret: bool
    cached: bool
    content: str = field(repr=False)
    _json: bytes = field(repr=False)
    _several: bool = field(default=False, repr=False)

    def data(self) -> Any:
        """Returns the parsed content of a JSON, YAML, TOML, INI, properties or dotenv entry.

        YAML with several documents gives a list of them, in which a final "---" adds None. `document` ignores that.
        """
        return self._parse()

    def document(self) -> Any:
        """Like `data`, but ignores empty YAML documents.

        For YAML with Spring profile documents, it returns the values of the documents without a condition. It raises
        ValueError for any other YAML with several documents.
        """
        documents = self.documents()
        if len(documents) <= 1:
            return documents[0] if documents else None
        values = common_values(documents)
        if values is None:
            raise ValueError(f"{self.group}/{self.name} has {len(documents)} documents; use documents()")
        return values

    def documents(self) -> list[Any]:
        """Returns the parsed documents that are not empty. Only YAML can have more than one."""
        parsed = self._parse()
        return [document for document in (parsed if self._several else [parsed]) if document is not None]

    def _parse(self) -> Any:
        if not self._json:
            reason = "is deleted" if self.deleted else "has no structured type; read its content instead"
            raise ValueError(f"{self.group}/{self.name} {reason}")
        return json.loads(self._json)
