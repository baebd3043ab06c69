"""Builds the requests of the key-value service, and converts its responses."""

import sys
from collections.abc import Iterator, Sequence

from ._connection import Method
from ._settings import check_range
from ._values import Compare, Delete, Entry, Fence, Get, Put, TxnResult
from .v1 import kv_pb2 as pb
from .v1.common_pb2 import KeySelector, KeySpan, KeyValue, LockGuard

GET = Method("KV/Get", pb.GetResponse)
RANGE = Method("KV/Range", pb.RangeResponse)
PUT = Method("KV/Put", pb.PutResponse, write=True)
DELETE = Method("KV/Delete", pb.DeleteResponse, write=True)
TXN = Method("KV/Txn", pb.TxnResponse, write=True)

Operations = Sequence[Put | Delete | Get]

_OPERATORS = {
    "==": pb.Compare.OPERATOR_EQUAL,
    "!=": pb.Compare.OPERATOR_NOT_EQUAL,
    "<": pb.Compare.OPERATOR_LESS,
    "<=": pb.Compare.OPERATOR_LESS_OR_EQUAL,
    ">": pb.Compare.OPERATOR_GREATER,
    ">=": pb.Compare.OPERATOR_GREATER_OR_EQUAL,
}
_MAX_PAGE_ENTRIES = 10_000
_TARGETS = ("value", "version", "create_revision", "mod_revision", "lease")


def to_bytes(data: object) -> bytes:
    if isinstance(data, str):
        return data.encode()
    if isinstance(data, bytes):
        return data
    raise TypeError(f"a key or a value must be str or bytes, not {type(data).__name__}")


def selector(key: str | bytes, prefix: bool = False) -> KeySelector:
    return KeySelector(prefix=to_bytes(key)) if prefix else KeySelector(key=to_bytes(key))


def entry(found: KeyValue) -> Entry:
    return Entry(found.key, found.value, found.version, found.create_revision, found.mod_revision, found.lease_id)


def get_request(namespace: str, key: str | bytes, revision: int = 0) -> pb.GetRequest:
    request = pb.GetRequest(namespace=namespace, key=to_bytes(key))
    if revision:
        request.revision = revision
    return request


def get_result(response: pb.GetResponse) -> Entry | None:
    return entry(response.entry) if response.HasField("entry") else None


class Scan:
    """The pages of a scan. `request` is that of the next page, or None after the last."""

    def __init__(
        self,
        namespace: str,
        prefix: str | bytes,
        bounds: tuple[str | bytes, str | bytes],
        limit: int | None,
        revision: int,
    ) -> None:
        if limit is not None:
            check_range("limit", limit, 0, sys.maxsize)
        self._remaining = sys.maxsize if limit is None else limit
        keys = _span(to_bytes(prefix), *map(to_bytes, bounds))
        read = pb.Range(keys=keys, limit=min(self._remaining, _MAX_PAGE_ENTRIES), revision=revision)
        self.request = pb.RangeRequest(namespace=namespace, range=read) if keys and self._remaining else None

    def entries(self, response: pb.RangeResponse) -> Iterator[Entry]:
        found = response.result.entries[: self._remaining]
        self._remaining -= len(found)
        if self.request and self._remaining and response.result.continuation:
            self.request.range.continuation = response.result.continuation
        else:
            self.request = None
        return map(entry, found)


def _span(prefix: bytes, start: bytes, end: bytes) -> KeySelector | None:
    """Selects the keys with the prefix in an interval, whose empty ends are open. None if there can be no such key."""
    if not start and not end:
        return selector(prefix, True)
    if stem := prefix.rstrip(b"\xff"):
        after_prefix = stem[:-1] + bytes([stem[-1] + 1])
        end = min(end, after_prefix) if end else after_prefix
    start = max(start, prefix)
    return None if end and end <= start else KeySelector(span=KeySpan(start=start, end=end))


def put_request(namespace: str, key: str | bytes, value: str | bytes, lease: int, fence: Fence | None) -> pb.PutRequest:
    put = pb.Put(key=to_bytes(key), value=to_bytes(value), lease_id=lease, required_locks=_guards(fence))
    return pb.PutRequest(namespace=namespace, put=put)


def delete_request(namespace: str, key: str | bytes, prefix: bool, fence: Fence | None) -> pb.DeleteRequest:
    delete = pb.Delete(keys=selector(key, prefix), required_locks=_guards(fence))
    return pb.DeleteRequest(namespace=namespace, delete=delete)


def txn_request(
    namespace: str, compares: Sequence[Compare], then: Operations, otherwise: Operations, fence: Fence | None
) -> pb.TxnRequest:
    txn = pb.Txn(
        compares=map(_compare, compares),
        then=map(_operation, then),
        otherwise=map(_operation, otherwise),
        required_locks=_guards(fence),
    )
    return pb.TxnRequest(namespace=namespace, txn=txn)


def txn_result(response: pb.TxnResponse) -> TxnResult:
    reads = [result.range.entries for result in response.result.results if result.HasField("range")]
    entries = tuple(entry(found[0]) if found else None for found in reads)
    return TxnResult(response.result.succeeded, response.header.revision, entries)


def _guards(fence: Fence | None) -> list[LockGuard]:
    if not isinstance(fence, Fence | None):
        raise TypeError(f"fence must be a Fence, such as lock.fence, not {type(fence).__name__}")
    return [] if fence is None else [LockGuard(name=fence.lock, token=fence.token)]


def _compare(compare: Compare) -> pb.Compare:
    if not isinstance(compare, Compare):
        raise TypeError(f"a condition must be a Compare, not {type(compare).__name__}; pass operations as then=")
    if compare.target not in _TARGETS or compare.operator not in _OPERATORS:
        raise ValueError(f"a compare needs one of the targets {_TARGETS} and one of the operators {tuple(_OPERATORS)}")
    message = pb.Compare(keys=selector(compare.key), operator=_OPERATORS[compare.operator])
    operand = to_bytes(compare.operand) if compare.target == "value" else compare.operand
    setattr(message, "lease_id" if compare.target == "lease" else compare.target, operand)
    return message


def _operation(operation: Put | Delete | Get) -> pb.TxnOp:
    match operation:
        case Put(key, value, lease=lease):
            return pb.TxnOp(put=pb.Put(key=to_bytes(key), value=to_bytes(value), lease_id=lease))
        case Delete(key, prefix=prefix):
            return pb.TxnOp(delete=pb.Delete(keys=selector(key, prefix)))
        case Get(key):
            return pb.TxnOp(range=pb.Range(keys=selector(key)))
    raise TypeError(f"an operation must be Put, Delete or Get, not {type(operation).__name__}")
