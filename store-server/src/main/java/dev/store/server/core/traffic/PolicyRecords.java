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
import dev.store.server.core.canary.GrayRule;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The records of one policy that a revision has written, or that a load has come across. */
final class PolicyRecords {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyRecords.class);

    private final PolicyRule rule;
    private final String namespace;
    private final String service;
    private final ConfigRecord entry;

    /** Those that are in use; null for one that says no policy. */
    private final Map<Long, @Nullable TrafficVersion> versions = new HashMap<>();

    private @Nullable ConfigGrayRecord gray;

    /** @param entry the record that says which versions are in use */
    PolicyRecords(PolicyRule rule, String namespace, String service, KeyRecord entry) {
        this.rule = rule;
        this.namespace = namespace;
        this.service = service;
        this.entry = parse(ConfigRecord.parser(), entry);
    }

    /** Takes a version, or the rule of a gray release. */
    void add(RecordKind kind, ByteString key, KeyRecord row) {
        if (kind == RecordKind.CONFIG_GRAY) {
            gray = parse(ConfigGrayRecord.parser(), row);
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

    /** The version for everybody, where it was {@code before} until these records came. */
    @Nullable
    TrafficVersion newest(@Nullable TrafficVersion before) {
        return newestNumber() == 0 ? null : versions.getOrDefault(newestNumber(), before);
    }

    /** The same for the gray release. */
    @Nullable
    GrayPolicy gray(@Nullable GrayPolicy before) {
        if (entry.getGrayVersion() == 0) {
            return null;
        }
        if (gray == null) {
            return before;
        }
        TrafficVersion version =
                versions.getOrDefault(entry.getGrayVersion(), before == null ? null : before.version());
        return version == null
                ? null
                : new GrayPolicy(
                        version,
                        new GrayRule(namespace, name(), gray.getRule()),
                        gray.getRule().getSerializedSize());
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
            // Published before there were policies.
            LOG.warn(
                    "an entry steers no calls: namespace={} entry={} version={}: {}",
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
            throw new IllegalStateException("a record of configuration entry " + name() + " cannot be read", e);
        }
    }

    private String name() {
        return PolicyRule.GROUP + "/" + service;
    }
}
