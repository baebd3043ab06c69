package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.ZERO;
import static dev.store.compat.differential.etcd.Requests.bytes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Compare.CompareResult;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import java.util.List;
import java.util.Random;

/**
 * Generates requests over few keys, leases and values, so that they interact. It avoids the known differences that
 * {@code differences.txt} lists.
 */
final class RandomEtcdRequests {
    // Go's sort, which etcd uses, is stable only for up to twelve elements.
    private static final List<String> KEYS =
            List.of("a", "aa", "ab", "b", "c/1", "c/2", "c/3", "d", "e", "\u00fe", "z");
    private static final List<String> VALUES = List.of("", "1", "2", "10", "value", "\u00fe");
    private static final List<Long> LEASES = List.of(11L, 12L, 13L);
    private static final int LEASE_FIELD = 8;

    private final Random random;
    private long revision;

    RandomEtcdRequests(Random random) {
        this.random = random;
    }

    /** Sets the current revision. Requests name revisions near it. */
    void revision(long present) {
        revision = present;
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    ByteString key() {
        return chance(1) ? ByteString.EMPTY : bytes(pick(KEYS));
    }

    private ByteString rangeEnd(ByteString key) {
        return switch (random.nextInt(6)) {
            case 0, 1 -> ByteString.EMPTY;
            case 2 -> ZERO;
            case 3 ->
                key.isEmpty() ? bytes("b") : key.substring(0, key.size() - 1).concat(last(key));
            // May lie before the key.
            default -> bytes(pick(KEYS));
        };
    }

    private static ByteString last(ByteString key) {
        return ByteString.copyFrom(new byte[] {(byte) (key.byteAt(key.size() - 1) + 1)});
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    long lease() {
        return chance(10) ? 4711 - 9422L * random.nextInt(2) : pick(LEASES);
    }

    /** A revision that can usually be read. */
    long someRevision() {
        return Math.max(1, revision - random.nextInt(30) + 3);
    }

    PutRequest.Builder put() {
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKey(key())
                .setValue(bytes(pick(VALUES)))
                .setPrevKv(chance(40));
        if (chance(10)) {
            put.setIgnoreValue(true);
            if (chance(80)) {
                put.clearValue();
            }
            if (chance(30)) {
                put.setIgnoreLease(true);
            } else if (chance(40)) {
                put.setLease(lease());
            }
        } else if (chance(10)) {
            put.setIgnoreLease(true);
            if (chance(10)) {
                put.setLease(pick(LEASES));
            }
        } else if (chance(25)) {
            put.setLease(lease());
        }
        return put;
    }

    RangeRequest.Builder range() {
        ByteString key = key();
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(rangeEnd(key))
                .setSerializable(chance(20))
                .setKeysOnly(chance(20))
                .setCountOnly(chance(10));
        if (chance(40)) {
            range.setLimit(chance(5) ? Long.MAX_VALUE : random.nextInt(7) - 1);
        }
        if (chance(30)) {
            range.setRevision(bound());
        }
        if (chance(40)) {
            range.setSortOrderValue(chance(1) ? 3 : random.nextInt(3));
            range.setSortTargetValue(chance(1) ? 5 : random.nextInt(5));
        }
        if (chance(20)) {
            range.setMinModRevision(bound());
        }
        if (chance(20)) {
            range.setMaxModRevision(bound());
        }
        if (chance(10)) {
            range.setMinCreateRevision(bound());
        }
        if (chance(10)) {
            range.setMaxCreateRevision(bound());
        }
        return range;
    }

    private long bound() {
        return chance(5) ? -1 - random.nextInt(2) : someRevision();
    }

    DeleteRangeRequest.Builder delete() {
        ByteString key = key();
        return DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(chance(60) ? ByteString.EMPTY : rangeEnd(key))
                .setPrevKv(chance(50));
    }

    TxnRequest.Builder txn() {
        boolean reads = chance(20);
        return txn(1, reads);
    }

    private TxnRequest.Builder txn(int depth, boolean reads) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            txn.addSuccess(op(depth, reads, txn.getSuccessList()));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addFailure(op(depth, reads, txn.getFailureList()));
        }
        return txn;
    }

    /** A branch that writes has at most one nested transaction, because etcd misses some conflicts between two. */
    private RequestOp op(int depth, boolean reads, List<RequestOp> earlier) {
        int choice = random.nextInt(20);
        if (choice == 0 && chance(20)) {
            return RequestOp.getDefaultInstance();
        }
        if (choice < 5 && depth < 7 && (reads || earlier.stream().noneMatch(RequestOp::hasRequestTxn))) {
            return Requests.op(txn(depth + 1, reads));
        }
        if (reads || choice < 8) {
            return Requests.op(rangeInside(reads));
        }
        return choice < 16 ? Requests.op(put()) : Requests.op(deleteInside());
    }

    private DeleteRangeRequest.Builder deleteInside() {
        DeleteRangeRequest.Builder delete = delete();
        // etcd misses conflicts between a put and the deletion of an open range.
        return delete.getRangeEnd().equals(ZERO) ? delete.clearRangeEnd() : delete;
    }

    private RangeRequest.Builder rangeInside(boolean reads) {
        return reads ? range() : range().clearRevision();
    }

    private Compare.Builder compare() {
        ByteString key = key();
        Compare.Builder compare = Compare.newBuilder()
                .setKey(key)
                .setRangeEnd(chance(70) ? ByteString.EMPTY : rangeEnd(key))
                .setResult(CompareResult.forNumber(random.nextInt(4)))
                .setTargetValue(random.nextInt(5));
        switch (compare.getTarget()) {
            case CREATE -> compare.setCreateRevision(number());
            case MOD -> compare.setModRevision(number());
            case VALUE -> compare.setValue(bytes(pick(VALUES)));
            case VERSION -> compare.setVersion(random.nextInt(4) - 1);
            // jetcd's messages lack the target LEASE.
            case UNRECOGNIZED ->
                compare.mergeUnknownFields(Requests.number(LEASE_FIELD, chance(30) ? 0 : pick(LEASES)));
        }
        return compare;
    }

    private long number() {
        return chance(30) ? random.nextInt(2) - 1 : someRevision();
    }

    WatchCreateRequest.Builder watch() {
        ByteString key = bytes(pick(KEYS));
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(rangeEnd(key))
                .setStartRevision(chance(20) ? 0 : Math.min(revision + 1, someRevision()))
                .setPrevKv(chance(50))
                .setProgressNotify(chance(20));
        Requests.withId(watch, random.nextInt(3));
        if (chance(20)) {
            Requests.withFragments(watch);
        }
        if (chance(40)) {
            watch.addFilters(FilterType.forNumber(random.nextInt(2)));
        }
        return watch;
    }

    int number(int bound) {
        return random.nextInt(bound);
    }

    ByteString value() {
        return bytes(pick(VALUES));
    }
}
