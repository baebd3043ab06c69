package dev.store.server.discovery.regions;

import com.google.protobuf.ByteString;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import java.util.Comparator;
import java.util.Locale;

/** Identifies an import: what one namespace copies from one region. */
public record ImportId(String namespace, String region) implements Comparable<ImportId> {

    /** The two parts of an import are copied independently, so that a held group never delays a failover. */
    public enum Part {
        SERVICES,
        CONFIGURATION;

        /** The name in keys and metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** This part of a selection, which is the default instance if there is none. */
        public RegionSelection of(RegionSelection whole) {
            return (this == SERVICES
                            ? whole.toBuilder().clearGroups().clearSecretGroups()
                            : whole.toBuilder().clearServices())
                    .build();
        }

        public boolean isIn(RegionSelection whole) {
            return (this == SERVICES ? whole.getServicesCount() : whole.getGroupsCount()) > 0;
        }
    }

    private static final Comparator<ImportId> ORDER =
            Comparator.comparing(ImportId::namespace).thenComparing(ImportId::region);

    public ByteString key() {
        return RecordKey.of(RecordKind.REGION_IMPORT, region);
    }

    public ByteString syncKey(Part part) {
        return RecordKey.of(RecordKind.REGION_SYNC, region, part.label());
    }

    public Caller job() {
        return RegionNames.LINK.in(namespace);
    }

    @Override
    public int compareTo(ImportId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return "the import of namespace " + namespace + " from " + region;
    }
}
