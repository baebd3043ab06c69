"""The parts of the public classes that never wait, which the blocking and the asyncio interface share."""

from collections.abc import Sequence

from . import _process
from ._config import ConfigSubscriber
from ._election import Election
from ._entries import ConfigSnapshot, EntrySubscriber, SetSubscriber
from ._errors import StoreError, client_closed
from ._instances import ServiceSubscriber
from ._lease import LeaseKeeper
from ._locks import LockHolder
from ._session import Resource, Session
from ._settings import FilePath, Metadata, Settings
from ._values import ConfigVersion, Fence, Instance

# How long an interrupted or cancelled caller waits for the rollback, which continues in the background.
ROLLBACK_SECONDS = 1.0


class BaseClient:
    def __init__(
        self,
        endpoints: str | Sequence[str] | None = None,
        *,
        timeout: float | None = None,
        namespace: str | None = None,
        ca: FilePath | None = None,
        server_name: str | None = None,
        cert: FilePath | None = None,
        key: FilePath | None = None,
        token: str | None = None,
        insecure_plaintext: bool | None = None,
    ) -> None:
        """Creates a client, which connects at its first call.

        An option that is None is read from its STORE_* variable. `timeout` is in seconds, and covers all attempts of a
        call. `ca` is a PEM file or "system", and turns TLS on. `token` is a token or "@FILE". Without TLS, the client
        sends it only to loopback, unless `insecure_plaintext` accepts that others on the network can read it.
        """
        self._settings = Settings(endpoints, timeout, namespace, ca, server_name, cert, key, token, insecure_plaintext)
        self._namespace = self._settings.namespace
        # A forked child gets a session of its own. These two change only under the process's lock.
        self._sessions: dict[_process.Process, Session] = {}
        self._closed = False

    @property
    def namespace(self) -> str:
        return self._namespace

    def metadata(self) -> Metadata:
        """Returns the current token as gRPC metadata, for a call on a generated stub."""
        return self._settings.token.metadata()

    def _session(self) -> Session:
        process = _process.current
        if process not in self._sessions:
            with process.lock:
                if self._closed:
                    raise client_closed()
                if process not in self._sessions:
                    self._sessions[process] = Session(self._settings, self._session)
        return self._sessions[process]

    def _start_closing(self) -> Session | None:
        with _process.current.lock:
            self._closed = True
        session = self._sessions.get(_process.current)
        if session:
            session.close()
        return session

    def __repr__(self) -> str:
        return f"<Client of {','.join(self._settings.endpoints)}, namespace {self._namespace}>"


class BaseHandle:
    def __init__(self, resource: Resource) -> None:
        self._resource = resource

    @property
    def error(self) -> Exception | None:
        """The reason for which the resource was lost or has stopped for good; otherwise None."""
        try:
            self._resource.check_process()
        except RuntimeError as error:
            return self._resource.error or error
        return self._resource.error

    @property
    def stale(self) -> bool:
        """True while the resource is not known to be current, as during an outage or after a start from the cache."""
        return self._resource.stale

    def _ended(self) -> bool:
        self._resource.check_process()
        return self._resource.ended

    def _leaving(self, failed: bool) -> None:
        """Runs before the close at the end of a block. `failed` tells whether an exception is propagating."""

    def _left(self, failed: bool) -> None:
        """Runs after that close."""

    def __repr__(self) -> str:
        return f"<{type(self).__name__}: {self._resource.description}>"


class BaseLease(BaseHandle):
    _resource: LeaseKeeper

    @property
    def id(self) -> int:
        """The id of the lease, for attaching keys."""
        return self._resource.id

    @property
    def valid(self) -> bool:
        """False after a loss or a close, and as soon as the TTL has passed without a confirmed renewal."""
        return self._resource.valid() and not self._resource.resigning

    def _ended(self) -> bool:
        return super()._ended() or self._resource.resigning

    def _lost(self) -> bool:
        return self.error is not None or self._resource.resigning

    def _leaving(self, failed: bool) -> None:
        self._resource.verifies = not failed

    def _left(self, failed: bool) -> None:
        if self.error and not failed and not self._resource.inherited:
            raise self.error


class BaseLock(BaseLease):
    _resource: LockHolder

    @property
    def token(self) -> int:
        """The fencing token, which is greater than that of every earlier holder."""
        return self._resource.token

    @property
    def fence(self) -> Fence:
        """The condition for a write that must be applied only while this lock is held."""
        return Fence(self._resource.name, self.token)


class BaseInstances(BaseHandle):
    _resource: ServiceSubscriber

    @property
    def current(self) -> tuple[Instance, ...]:
        """The instances that may get traffic, sorted by node and id. The traffic policy and zones do not affect it."""
        self._resource.check_process()
        return self._resource.view.usable

    def pick(self) -> Instance:
        """Picks a target of the traffic policy, and then one of its nearest instances, each at random by weight.

        `port` is the one that the target names, if any. Fails with INSTANCE_NOT_FOUND if the target has no instance.
        Prefer `call`, which also survives a dead instance.
        """
        return self._resource.begin().instance


class BaseLeadership(BaseHandle):
    _resource: Election

    @property
    def leads(self) -> bool:
        """Whether this process is the leader now."""
        return self._resource.leads


class BaseSubscription(BaseHandle):
    _resource: ConfigSubscriber

    @property
    def unresolved(self) -> StoreError | None:
        """With `resolve`: why the newest version's placeholders have no values, so that `current` is outdated."""
        self._resource.check_process()
        return self._resource.unresolved


class BaseConfig(BaseSubscription):
    _resource: EntrySubscriber

    @property
    def current(self) -> ConfigVersion | None:
        """The last accepted version; None if there is none, or if it is a deletion."""
        self._resource.check_process()
        return self._resource.current


class BaseConfigs(BaseSubscription):
    _resource: SetSubscriber

    @property
    def current(self) -> ConfigSnapshot | None:
        """The last accepted snapshot; None if there is none."""
        self._resource.check_process()
        accepted = self._resource.accepted
        return accepted.view if accepted else None
