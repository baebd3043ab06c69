"""The two kinds of subscription to configuration: to each version of one entry, and to whole publications."""

from collections.abc import Iterator, Mapping, Sequence

from ._cache import CacheFile
from ._config import ConfigSubscriber, Entries, Options, exists, name_of, to_version
from ._errors import StoreError
from ._listener import Callback
from ._session import Session
from ._values import ConfigVersion
from .v1 import config_pb2 as pb

_MAX_ENTRIES = 10_000
_MAX_BYTES = 60 << 20


class ConfigSnapshot(Mapping[str, ConfigVersion]):
    """The subscribed entries that exist, by "GROUP/NAME". It never has only a part of a publication.

    `changed` names the entries that differ from the last accepted snapshot, including the deleted ones.
    """

    def __init__(self, versions: Mapping[str, ConfigVersion], changed: frozenset[str]) -> None:
        self._versions = versions
        self._changed = changed

    @property
    def changed(self) -> frozenset[str]:
        return self._changed

    def __getitem__(self, entry: str) -> ConfigVersion:
        return self._versions[entry]

    def __iter__(self) -> Iterator[str]:
        return iter(self._versions)

    def __len__(self) -> int:
        return len(self._versions)

    def __repr__(self) -> str:
        return f"<ConfigSnapshot { ({entry: found.version for entry, found in self.items()}) }>"


class EntrySubscriber(ConfigSubscriber):
    """Delivers each version of one entry."""

    def __init__(self, session: Session, group: str, name: str, apply: Callback, options: Options) -> None:
        if not isinstance(group, str) or not isinstance(name, str):
            raise TypeError('group and name must be strings, as in config("shop", "app.yaml", apply)')
        super().__init__(session, [(group, name)], [], apply, options)
        self._name = group, name
        self._cache = CacheFile(
            options.cache or "", "resolved" if options.resolve else "config", self.namespace, group, name
        )

    @property
    def current(self) -> ConfigVersion | None:
        version: ConfigVersion | None = accepted.view if (accepted := self.accepted) else None
        return None if version is None or version.deleted else version

    def collect(self, message: pb.ConfigSubscribeResponse) -> None:
        for change in message.changes:
            self.enqueue([change])
        if message.in_step and self.known is None:
            key = pb.ConfigKey(group=self._name[0], name=self._name[1])
            self.enqueue([pb.ConfigChange(entry=pb.ConfigEntry(key=key, deleted=True))])

    def view(self, entries: Entries, cached: bool) -> ConfigVersion:
        return to_version(entries[self._name], cached=cached)

    def runs(self, entries: Entries) -> bool:
        entry, current = entries[self._name], self.current
        if current is None:
            # A restarted application gets the same chance to reject a deletion as a running one.
            return not exists(entry) and (self.ready or not self.saved or not exists(self.saved[self._name]))
        return current.cached and (current.version, current.content.encode()) == (entry.version, entry.content)

    def read_cache(self) -> Entries | None:
        entry = self._cache.read(pb.ConfigEntry)
        return None if entry is None else {self._name: entry}

    def write_cache(self, entries: Entries | None) -> None:
        self._cache.write(None if entries is None else entries[self._name])


class SetSubscriber(ConfigSubscriber):
    """Delivers the state of several entries after each publication.

    A member replays missed versions entry by entry, so after an interruption only the current state is whole.
    """

    def __init__(self, session: Session, entries: Sequence[str], apply: Callback, options: Options) -> None:
        if isinstance(entries, str) or not all(isinstance(entry, str) for entry in entries):
            raise TypeError(
                'entries must be a list of "GROUP/NAME" or "GROUP", as in configs(["shop/app.yaml"], apply)'
            )
        if not entries:
            raise ValueError("entries is empty; name at least one entry or group")
        listed = sorted(set(entries))
        names = [(group, name) for group, slash, name in (entry.partition("/") for entry in listed) if slash]
        super().__init__(session, names, [entry for entry in listed if "/" not in entry], apply, options)
        self._cache = CacheFile(
            options.cache or "", "resolved-set" if options.resolve else "set", self.namespace, *listed
        )

    def collect(self, message: pb.ConfigSubscribeResponse) -> None:
        self.pending.update((name_of(change.entry), change) for change in message.changes)
        _check_size([change.entry for change in self.pending.values()])
        if self.in_step and not message.partial:
            changes, self.pending = list(self.pending.values()), {}
            self.enqueue(changes)

    def view(self, entries: Entries, cached: bool) -> ConfigSnapshot:
        _check_size(list(entries.values()))
        live = sorted(self.without_deleted(entries).items())
        return ConfigSnapshot(
            {"/".join(name): to_version(one, cached=cached) for name, one in live}, self._changed(entries)
        )

    def _changed(self, entries: Entries) -> frozenset[str]:
        def contents(some: Entries) -> set[tuple[str, int, bytes]]:
            return {("/".join(name), one.version, one.content) for name, one in some.items() if exists(one)}

        return frozenset(
            each[0] for each in contents(entries) ^ contents(self.accepted.entries if self.accepted else {})
        )

    def runs(self, entries: Entries) -> bool:
        return self.accepted is not None and not self._changed(entries)

    def without_deleted(self, entries: Entries) -> Entries:
        return {name: entry for name, entry in entries.items() if exists(entry)}

    def read_cache(self) -> Entries | None:
        saved = self._cache.read(pb.ConfigSubscribeResponse)
        return None if saved is None else {name_of(change.entry): change.entry for change in saved.changes}

    def write_cache(self, entries: Entries | None) -> None:
        changes = [pb.ConfigChange(entry=entry) for entry in (entries or {}).values()]
        self._cache.write(None if entries is None else pb.ConfigSubscribeResponse(changes=changes))


def _check_size(entries: list[pb.ConfigEntry]) -> None:
    if len(entries) > _MAX_ENTRIES or sum(entry.ByteSize() for entry in entries) > _MAX_BYTES:
        raise StoreError("RESULT_TOO_LARGE", f"the entries are more than {_MAX_ENTRIES} or 60 MiB; subscribe to fewer")
