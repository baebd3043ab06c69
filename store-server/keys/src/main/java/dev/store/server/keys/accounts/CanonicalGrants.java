package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.raft.access.NameRange;
import dev.store.raft.keyspace.ScopedKey;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Gives grants that allow the same the same form, however they were written. */
final class CanonicalGrants {
    private static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();
    private static final Comparator<Grant> ORDER = Comparator.comparing(Grant::getNamespace)
            .thenComparingInt(Grant::getKindValue)
            .thenComparing(grant -> NameRange.of(grant.getNames()).from(), BYTES)
            .thenComparing(Grant::toByteString, BYTES);

    private CanonicalGrants() {}

    static List<Grant> of(List<Grant> grants) {
        return grants.stream().map(CanonicalGrants::of).distinct().sorted(ORDER).toList();
    }

    static Grant of(Grant grant) {
        Grant.Builder canonical = Grant.newBuilder()
                .setKindValue(grant.getKindValue())
                .addAllActionsValue(new TreeSet<>(grant.getActionsValueList()));
        if (grant.getKind() != AccessKind.ACCESS_KIND_CLUSTER && grant.getKind() != AccessKind.ACCESS_KIND_ACCESS) {
            canonical.setNamespace(grant.getNamespace().isEmpty() ? ScopedKey.DEFAULT_NAMESPACE : grant.getNamespace());
        }
        NameRange names = NameRange.of(grant.getNames());
        if (names.equals(NameRange.of(names.from()))) {
            canonical.getNamesBuilder().setKey(names.from());
        } else if (!names.equals(NameRange.prefix(names.from()))) {
            canonical.setNames(grant.getNames());
        } else if (!names.equals(NameRange.ALL)) {
            canonical.getNamesBuilder().setPrefix(names.from());
        }
        return canonical.build();
    }
}
