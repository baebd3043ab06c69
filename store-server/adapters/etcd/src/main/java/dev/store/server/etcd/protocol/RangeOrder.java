package dev.store.server.etcd.protocol;

import com.google.protobuf.ByteString;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RangeRequest.SortOrder;
import dev.store.server.etcd.v3.RangeRequest.SortTarget;
import java.util.Comparator;

/** How etcd filters and sorts the result of a range ({@code etcdserver/txn/range.go}). */
public final class RangeOrder {
    private static final Comparator<ByteString> BYTEWISE = ByteString.unsignedLexicographicalComparator();
    private static final Comparator<KeyValue> BY_KEY = Comparator.comparing(KeyValue::getKey, BYTEWISE);

    private RangeOrder() {}

    /** Whether the order of the result is not that of ascending keys. */
    public static boolean sorts(RangeRequest request) {
        return request.getSortTarget() != SortTarget.KEY || request.getSortOrder() == SortOrder.DESCEND;
    }

    public static boolean filters(RangeRequest request) {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    /** Given a sort target but no order, etcd sorts only the first {@code limit + 1} keys. */
    public static boolean sortsFirstKeysOnly(RangeRequest request) {
        return sorts(request)
                && request.getSortOrder() == SortOrder.NONE
                && !filters(request)
                && limit(request) < Long.MAX_VALUE;
    }

    /** Whether values must be read, either to return them or to sort by them. */
    public static boolean needsValues(RangeRequest request) {
        return !request.getKeysOnly() || request.getSortTarget() == SortTarget.VALUE;
    }

    /** The request's limit, or {@link Long#MAX_VALUE} if it has none. */
    public static long limit(RangeRequest request) {
        return request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
    }

    /** The requested order. Equal entries are in ascending key order. */
    public static Comparator<KeyValue> of(RangeRequest request) {
        Comparator<KeyValue> order = switch (request.getSortTarget()) {
            case KEY -> BY_KEY;
            case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
            case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
            case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
            case VALUE -> Comparator.comparing(KeyValue::getValue, BYTEWISE);
            case UNRECOGNIZED -> throw EtcdErrors.invalidSortOption();
        };
        return (request.getSortOrder() == SortOrder.DESCEND ? order.reversed() : order).thenComparing(BY_KEY);
    }

    /** The entry as it appears in the response. */
    public static KeyValue forResponse(RangeRequest request, KeyValue entry) {
        return request.getKeysOnly() ? entry.toBuilder().clearValue().build() : entry;
    }
}
