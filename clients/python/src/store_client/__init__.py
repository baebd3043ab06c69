"""The Python client of Store. `Client` blocks; `store_client.aio.Client` has the same features for asyncio."""

import importlib
from typing import TYPE_CHECKING

__version__ = "0.4.0"
__all__ = [
    "Client",
    "CompactedError",
    "Compare",
    "Config",
    "ConfigSnapshot",
    "ConfigVersion",
    "Configs",
    "Delete",
    "Entry",
    "Event",
    "Fence",
    "Get",
    "Instance",
    "Instances",
    "InvalidArgumentError",
    "Leader",
    "Leadership",
    "Lease",
    "LeaseLostError",
    "Lock",
    "LockLostError",
    "NotFoundError",
    "OutcomeUnknownError",
    "PermissionDeniedError",
    "Put",
    "QuotaError",
    "Registration",
    "Snapshot",
    "StoreError",
    "TxnResult",
    "UnauthenticatedError",
    "UnavailableError",
    "Updates",
    "WaitTimeoutError",
]

if TYPE_CHECKING:
    from ._blocking import Client, Config, Configs, Instances, Leadership, Lease, Lock, Registration, Updates
    from ._entries import ConfigSnapshot
    from ._errors import (
        CompactedError,
        InvalidArgumentError,
        LeaseLostError,
        LockLostError,
        NotFoundError,
        OutcomeUnknownError,
        PermissionDeniedError,
        QuotaError,
        StoreError,
        UnauthenticatedError,
        UnavailableError,
        WaitTimeoutError,
    )
    from ._values import (
        Compare,
        ConfigVersion,
        Delete,
        Entry,
        Event,
        Fence,
        Get,
        Instance,
        Leader,
        Put,
        Snapshot,
        TxnResult,
    )
else:
    # Every pytest run imports this package for its plugin, so gRPC is loaded only when a name needs it.
    def __getattr__(name):
        if name in __all__:
            for source in ("._errors", "._values", "._blocking", "._entries"):
                if value := getattr(importlib.import_module(source, __name__), name, None):
                    globals()[name] = value
                    return value
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__():
        return sorted({*globals(), *__all__})
