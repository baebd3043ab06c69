package dev.store.raft.keyspace.request;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import java.util.List;

/**
 * Validates requests against {@link Limits} before anything is proposed or read, and converts keys to their scoped form
 * (prefixed with the namespace, see {@code ScopedKey}).
 *
 * <p>Every method throws a {@link StoreException} that names the invalid field, its value and what was expected.
 * {@link TxnRequests} validates transactions.
 *
 * <p>The state machine also calls {@code key}, {@code range}, {@code grant} and {@code leaseId}. Their error messages
 * can become part of the replicated state, so they must not change.
 */
public final class Requests {
    private Requests() {}

    /** Validates a namespace name, and returns it; an empty name means {@code default}. */
    public static String namespace(String name) {
        if (name.isEmpty()) {
            return ScopedKey.DEFAULT_NAMESPACE;
        }
        return name("namespace", name);
    }

    /**
     * Validates the name of a namespace or member: 1 to 63 characters of a-z, 0-9 and '-', starting with a letter or
     * digit.
     */
    public static String name(String field, String name) {
        boolean valid = !name.isEmpty() && name.length() <= Limits.NAME_CHARACTERS && name.charAt(0) != '-';
        for (int i = 0; valid && i < name.length(); i++) {
            char c = name.charAt(i);
            valid = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
        }
        if (!valid) {
            throw invalid(field + ": " + PrintableText.of(name) + " (expected: 1 to " + Limits.NAME_CHARACTERS
                    + " characters of a-z, 0-9 and '-', starting with a letter or digit)");
        }
        return name;
    }

    /** Validates a user key of 1 to 4096 bytes, and returns its scoped form. */
    public static ByteString key(String namespace, ByteString key) {
        return key(Scope.user(namespace), key);
    }

    /** Validates a key of 1 to 4096 bytes, and returns its scoped form. */
    public static ByteString key(Scope scope, ByteString key) {
        if (key.isEmpty()) {
            throw invalid("key: empty (expected: 1 to " + Limits.KEY_BYTES + " bytes)");
        }
        checkKeySize("key", key);
        return scope.key(key);
    }

    /** Validates a selector, and returns its range in the user area of a namespace. */
    public static KeyRange range(String namespace, KeySelector keys) {
        return range(Scope.user(namespace), keys);
    }

    /** Validates a selector, and returns its range in a scope. */
    public static KeyRange range(Scope scope, KeySelector keys) {
        return switch (keys.getKindCase()) {
            case KEY -> KeyRange.single(key(scope, keys.getKey()));
            case PREFIX -> {
                checkKeySize("prefix", keys.getPrefix());
                yield KeyRange.prefix(scope.key(keys.getPrefix()));
            }
            case SPAN -> span(scope, keys.getSpan());
            case KIND_NOT_SET -> throw invalid("keys: not set (expected: one of key, prefix, span)");
        };
    }

    private static KeyRange span(Scope scope, KeySpan span) {
        checkKeySize("span.start", span.getStart());
        checkKeySize("span.end", span.getEnd());
        ByteString start = scope.key(span.getStart());
        if (span.getEnd().isEmpty()) {
            return new KeyRange(start, KeyRange.successor(scope.prefix()));
        }
        ByteString end = scope.key(span.getEnd());
        if (ByteString.unsignedLexicographicalComparator().compare(start, end) >= 0) {
            throw invalid("span.start: " + printable(span.getStart()) + " (expected: less than span.end "
                    + printable(span.getEnd()) + ")");
        }
        return new KeyRange(start, end);
    }

    /** Validates read options. */
    public static void read(ReadOptions read) {
        nonNegative("read.at_least_revision", read.getAtLeastRevision());
        if (read.getConsistencyValue() < 0 || read.getConsistencyValue() > 1) {
            throw invalid("read.consistency: " + read.getConsistencyValue() + " (expected: 0 or 1)");
        }
    }

    /** Validates a revision, which is positive or 0 for the current one. */
    public static void revision(String field, long revision) {
        nonNegative(field, revision);
    }

    /** Validates a range request, on its own or within a read-only transaction. */
    public static void range(Range range) {
        // The conversion to a KeyRange validates the keys. The namespace does not matter here.
        range(ScopedKey.DEFAULT_NAMESPACE, range.getKeys());
        between("limit", range.getLimit(), 0, Limits.PAGE_ENTRIES);
        between("max_bytes", range.getMaxBytes(), 0, Limits.PAGE_BYTES);
        nonNegative("revision", range.getRevision());
        bounds("mod_revision", range.getMinModRevision(), range.getMaxModRevision());
        bounds("create_revision", range.getMinCreateRevision(), range.getMaxCreateRevision());
        if (range.getSortByValue() < 0 || range.getSortByValue() > 4) {
            throw invalid("sort_by: " + range.getSortByValue() + " (expected: 0 to 4)");
        }
        if (range.getSortOrderValue() < 0 || range.getSortOrderValue() > 1) {
            throw invalid("sort_order: " + range.getSortOrderValue() + " (expected: 0 or 1)");
        }
        if (range.getContinuation().size() > Limits.KEY_BYTES + 64) {
            throw invalid(
                    "continuation: " + range.getContinuation().size() + " bytes (expected: a token of this server)");
        }
    }

    private static void bounds(String field, long min, long max) {
        nonNegative("min_" + field, min);
        nonNegative("max_" + field, max);
        if (max != 0 && min > max) {
            throw invalid("min_" + field + ": " + min + " (expected: at most max_" + field + " " + max + ")");
        }
    }

    /** Validates a put. */
    public static void put(Put put) {
        put(put, TxnRules.STORE);
    }

    /** Validates a put under the rules of a protocol. */
    public static void put(Put put, TxnRules rules) {
        key(ScopedKey.DEFAULT_NAMESPACE, put.getKey());
        if (put.getAppendRevision()) {
            sequentialKey(put);
        }
        LockGuards.check(put.getRequiredLocksList());
        if (put.getValue().size() > rules.valueBytes) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "value: " + put.getValue().size() + " bytes (expected: at most " + rules.valueBytes + ")");
        }
        // In etcd, a negative id is a lease that is not found when the put is applied.
        if (rules == TxnRules.STORE) {
            nonNegative("lease_id", put.getLeaseId());
        }
        if (put.getKeepValue() && !put.getValue().isEmpty()) {
            throw invalid("value: " + put.getValue().size() + " bytes (expected: empty together with keep_value)");
        }
        if (put.getKeepLease() && put.getLeaseId() != 0) {
            throw invalid("lease_id: " + put.getLeaseId() + " (expected: 0 together with keep_lease)");
        }
        if (put.getKeepLease() && put.getKeepValue() && rules == TxnRules.STORE) {
            throw invalid("keep_value: true (expected: false together with keep_lease, the put would change nothing)");
        }
    }

    private static void sequentialKey(Put put) {
        if (put.getKey().size() + Long.BYTES > Limits.KEY_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "key: " + put.getKey().size() + " bytes (expected: at most " + (Limits.KEY_BYTES - Long.BYTES)
                            + " together with append_revision)");
        }
        if (put.getKeepValue() || put.getKeepLease()) {
            throw invalid("append_revision: true (expected: false together with "
                    + (put.getKeepValue() ? "keep_value" : "keep_lease") + ", the key is a new one)");
        }
    }

    /** Validates a deletion. */
    public static void delete(Delete delete) {
        range(ScopedKey.DEFAULT_NAMESPACE, delete.getKeys());
        LockGuards.check(delete.getRequiredLocksList());
    }

    /** Validates an operation id. */
    public static void operation(OperationId operation) {
        if (operation.getClientId() == 0) {
            throw invalid("operation.client_id: 0 (expected: a random number other than 0)");
        }
        if (operation.getSequence() <= 0) {
            throw invalid("operation.sequence: " + Long.toUnsignedString(operation.getSequence()) + " (expected: 1 to "
                    + Long.MAX_VALUE + ")");
        }
        if (operation.getAcknowledgedBelow() < 0 || operation.getAcknowledgedBelow() > operation.getSequence()) {
            throw invalid("operation.acknowledged_below: "
                    + Long.toUnsignedString(operation.getAcknowledgedBelow()) + " (expected: at most sequence "
                    + operation.getSequence() + ")");
        }
    }

    /** Validates the revision of a compaction. */
    public static void compact(long revision) {
        if (revision <= 0) {
            throw invalid("revision: " + revision + " (expected: greater than 0)");
        }
    }

    /** Validates the TTL and the id of a lease grant. The id may be 0. */
    public static void grant(long ttlMs, long leaseId) {
        between("ttl_ms", ttlMs, Limits.LEASE_TTL_MIN.toMillis(), Limits.LEASE_TTL_MAX.toMillis());
        nonNegative("lease_id", leaseId);
    }

    /** Validates the id of an existing lease. */
    public static void leaseId(long leaseId) {
        if (leaseId <= 0) {
            throw invalid("lease_id: " + leaseId + " (expected: greater than 0)");
        }
    }

    /** Validates the lease ids of a keepalive. */
    public static void keepAlive(List<Long> leaseIds) {
        if (leaseIds.isEmpty() || leaseIds.size() > Limits.KEEPALIVE_LEASES) {
            throw invalid("lease_ids: " + leaseIds.size() + " (expected: 1 to " + Limits.KEEPALIVE_LEASES + ")");
        }
        leaseIds.forEach(Requests::leaseId);
    }

    /** Validates a request for a page of leases. */
    public static void leaseList(long afterLeaseId, int limit) {
        nonNegative("after_lease_id", afterLeaseId);
        between("limit", limit, 0, Limits.PAGE_ENTRIES);
    }

    /** Checks that a field is 0 or greater. */
    public static void nonNegative(String field, long value) {
        if (value < 0) {
            throw invalid(field + ": " + value + " (expected: at least 0)");
        }
    }

    /** Checks that a field is within inclusive bounds. */
    public static void between(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw invalid(field + ": " + value + " (expected: " + min + " to " + max + ")");
        }
    }

    /** Creates an {@code INVALID_ARGUMENT} error. */
    public static StoreException invalid(String message) {
        return new StoreException(ErrorCode.INVALID_ARGUMENT, message);
    }

    /** Formats bytes for an error message, as text if they are printable, and with a limit on the length. */
    public static String printable(ByteString bytes) {
        return PrintableText.of(bytes);
    }

    /** Validates the size of a key, or of a part or bound of one. */
    public static void checkKeySize(String field, ByteString key) {
        if (key.size() > Limits.KEY_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    field + ": " + key.size() + " bytes (expected: at most " + Limits.KEY_BYTES + ")");
        }
    }
}
