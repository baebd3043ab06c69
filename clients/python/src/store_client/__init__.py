"""The Python client of Store. `Client` blocks; `store_client.aio.Client` has the same features for asyncio."""

import importlib
from typing import TYPE_CHECKING

__version__ = "0.4.0"
__all__ = [
    "Client",
    "Compare",
    "Config",
    "ConfigVersion",
    "Delete",
    "Entry",
    "Event",
    "Fence",
    "Get",
    "Instance",
    "Instances",
    "Leader",
    "Lease",
    "Lock",
    "Put",
    "Registration",
    "Snapshot",
    "StoreError",
    "TxnResult",
    "Updates",
]

if TYPE_CHECKING:
    from ._blocking import Client, Config, Instances, Lease, Lock, Registration, Updates
    from ._errors import StoreError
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
            for source in ("._errors", "._values", "._blocking"):
                if value := getattr(importlib.import_module(source, __name__), name, None):
                    globals()[name] = value
                    return value
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__():
        return sorted({*globals(), *__all__})
