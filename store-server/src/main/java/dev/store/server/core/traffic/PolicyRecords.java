package dev.store.server.core.traffic;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficVersion;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.core.canary.CanaryRule;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the stored records of one traffic policy: its configuration entry, its versions and its canary release. They
 * come either from the changes of one revision, or from a full reload of the keyspace.
 */
final class PolicyRecords {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyRecords.class);

    private final PolicyParser rule;
    private final String namespace;
    private final String service;
    private final ConfigRecord entry;

    /** The versions in use, by number. The value is null if the content is not a valid policy. */
    private final Map<Long, @Nullable TrafficVersion> versions = new HashMap<>();

    private @Nullable ConfigGrayRecord canary;

    /**
     * @param entry the entry record, which names the versions in use
     */
    PolicyRecords(PolicyParser rule, String namespace, String service, KeyRecord entry) {
        this.rule = rule;
        this.namespace = namespace;
        this.service = service;
        this.entry = parse(ConfigRecord.parser(), entry);
    }

    /** Adds the record of a version or of a canary release. */
    void add(RecordKind kind, ByteString key, KeyRecord row) {
        if (kind == RecordKind.CONFIG_GRAY) {
            canary = parse(ConfigGrayRecord.parser(), row);
        } else if (kind == RecordKind.CONFIG_VERSION) {
            long number = RecordKey.number(key);
            if (number == newestNumber() || number == entry.getGrayVersion()) {
                versions.put(number, version(number, row));
            }
        }
    }

    private long newestNumber() {
        return entry.getDeleted() ? 0 : entry.getNewestVersion();
    }

    /** The stable version after these records are applied, given the one {@code before}. */
    @Nullable
    TrafficVersion newest(@Nullable TrafficVersion before) {
        return newestNumber() == 0 ? null : versions.getOrDefault(newestNumber(), before);
    }

    /** The canary release after these records are applied, given the one {@code before}. */
    @Nullable
    CanaryPolicy canary(@Nullable CanaryPolicy before) {
        if (entry.getGrayVersion() == 0) {
            return null;
        }
        if (canary == null) {
            return before;
        }
        TrafficVersion version =
                versions.getOrDefault(entry.getGrayVersion(), before == null ? null : before.version());
        return version == null
                ? null
                : new CanaryPolicy(
                        version,
                        new CanaryRule(namespace, name(), canary.getRule()),
                        canary.getRule().getSerializedSize());
    }

    private @Nullable TrafficVersion version(long number, KeyRecord row) {
        ConfigVersionRecord stored = parse(ConfigVersionRecord.parser(), row);
        try {
            return TrafficVersion.newBuilder()
                    .setPolicy(rule.read(service, stored.getType(), stored.getContent()))
                    .setVersion(number)
                    .setRevision(row.modRevision())
                    .build();
        } catch (StoreException e) {
            // The entry was published before this group was reserved for traffic policies.
            LOG.warn(
                    "ignoring an entry that is not a valid traffic policy: namespace={} entry={} version={}: {}",
                    namespace,
                    name(),
                    number,
                    e.getMessage());
            return null;
        }
    }

    private <R> R parse(Parser<R> parser, KeyRecord row) {
        try {
            return parser.parseFrom(row.value());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a record of configuration entry " + name() + " cannot be parsed", e);
        }
    }

    private String name() {
        return PolicyParser.GROUP + "/" + service;
    }
}
