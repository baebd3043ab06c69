package dev.store.server.events;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventKind;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.NameRange;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.discovery.regions.RegionNames;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the change of one key or record into an event. It reads the stored record formats and nothing else, so an event
 * is the same on every member, whether it is sent live or from the history.
 */
final class EventDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(EventDecoder.class);

    /** The records that can have a retained event. */
    private static final Set<RecordKind> OPERATED = EnumSet.of(
            RecordKind.INSTANCE,
            RecordKind.SERVICE,
            RecordKind.CONFIG,
            RecordKind.CONFIG_VERSION,
            RecordKind.CONFIG_GRAY,
            RecordKind.CONFIG_SCHEMA,
            RecordKind.CONFIG_POLICY,
            RecordKind.APPROVAL_RULE,
            RecordKind.CHANGE_REQUEST,
            RecordKind.USER,
            RecordKind.TOKEN,
            RecordKind.ROLE,
            RecordKind.QUOTA,
            RecordKind.ORIGIN,
            RecordKind.ACCESS_MODE,
            RecordKind.REGION_LINK,
            RecordKind.REGION_IMPORT,
            RecordKind.REGION_HOME,
            RecordKind.EVACUATION);

    private static final Set<EventKind> RETAINED_KINDS = EnumSet.of(
            EventKind.EVENT_KIND_CONFIG,
            EventKind.EVENT_KIND_TRAFFIC,
            EventKind.EVENT_KIND_ACCESS,
            EventKind.EVENT_KIND_REGION);

    private EventDecoder() {}

    static boolean mayBeRetained(ByteString scopedKey) {
        return ScopedKey.area(scopedKey) == ScopedKey.RECORD_AREA
                && RecordKind.of(ScopedKey.key(scopedKey).byteAt(0))
                        .filter(OPERATED::contains)
                        .isPresent();
    }

    /** The event of a change; null if the change is only bookkeeping. */
    static @Nullable ChangeEvent decode(KeyEvent change) {
        ChangeEvent.Builder event;
        try {
            event = ScopedKey.area(change.scopedKey()) == ScopedKey.USER_AREA ? key(change) : record(change);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            // One unreadable record must not close the streams of every reader, on every attempt to resume.
            LOG.warn("skipped an unreadable record in the event feed: revision={}", change.revision(), e);
            return null;
        }
        return event == null
                ? null
                : event.setSummary(EventSummary.of(event))
                        .setReason(event.hasConfig() ? event.getConfig().getComment() : event.getReason())
                        .setRetained(event.getRetained() || RETAINED_KINDS.contains(event.getKind()))
                        .setRevision(change.revision())
                        .setAtMs(change.atMs())
                        .setNamespace(ScopedKey.namespace(change.scopedKey()))
                        .setPrincipal(event.getPrincipal().isEmpty() ? change.by() : event.getPrincipal())
                        .build();
    }

    private static ChangeEvent.@Nullable Builder key(KeyEvent change) {
        ByteString key = ScopedKey.key(change.scopedKey());
        NameRange own = NameRange.of(key);
        if (!ConsulKeys.governing(own).equals(own)) {
            // A companion key holds the Consul flags of another key, which has its own event.
            return null;
        }
        ChangeEvent.KeyDetails.Builder details =
                ChangeEvent.KeyDetails.newBuilder().setKey(key);
        KeyRecord current = change.current();
        if (current != null) {
            details.setVersion(current.version())
                    .setSizeBytes(current.value().size())
                    .setLeaseId(current.leaseId());
        }
        return new StoredChange(change)
                .event(EventKind.EVENT_KIND_KEY, key.toStringUtf8())
                .setKey(details);
    }

    private static ChangeEvent.@Nullable Builder record(KeyEvent event) throws InvalidProtocolBufferException {
        StoredChange change = new StoredChange(event);
        RecordKind kind = RecordKind.of(change.key().byteAt(0)).orElse(null);
        if (kind == null) {
            return null;
        }
        return switch (kind) {
            case INSTANCE -> isCopy(change) ? null : ServiceEvents.instance(change);
            case CHECK -> ServiceEvents.check(change);
            case SERVICE -> isCopy(change) ? null : ServiceEvents.service(change);
            case CONFIG -> ConfigEvents.head(change);
            case CONFIG_VERSION -> ConfigEvents.version(change);
            case CONFIG_GRAY -> ConfigEvents.canary(change);
            case CONFIG_SCHEMA -> ConfigEvents.schema(change);
            case CONFIG_POLICY -> ConfigEvents.retention(change);
            case CHANGE_REQUEST -> ConfigEvents.request(change);
            case LOCK_WAITER -> LockEvents.queueEntry(change);
            case BARRIER_PARTY -> LockEvents.party(change);
            case BARRIER -> LockEvents.barrier(change);
            case USER -> AccessEvents.user(change);
            case TOKEN -> AccessEvents.token(change);
            case ROLE -> AccessEvents.role(change);
            case ORIGIN -> AccessEvents.namespace(change);
            case QUOTA -> AccessEvents.quota(change);
            case APPROVAL_RULE -> ConfigEvents.rule(change);
            case REGION_LINK -> RegionEvents.link(change);
            case REGION_IMPORT -> RegionEvents.imported(change);
            case REGION_HOME -> RegionEvents.home(change);
            case EVACUATION -> RegionEvents.evacuation(change);
            case ACCESS_MODE -> AccessEvents.mode(change);
            // These records accompany one of the others, except logins, which belong in the audit log.
            case HEARTBEAT, OVERRIDE, CONFIG_DELETED, VERSION_FLOORS, LOCK_OWNER, LOGIN, KEYRING -> null;
            // The versions of a staged release have the events of a canary release.
            case CONFIG_RELEASE, CONFIG_RELEASE_STEP, CONFIG_USE -> null;
            case CHANGE_CONTENT, REGION_SYNC, EVENT -> null;
            // The feed cannot apply the ACLs of znodes. ZooKeeper's recursive watches do.
            case ZNODE, ZNODE_CHILDREN, ZNODE_SESSION, ZNODE_MULTI -> null;
        };
    }

    /** The instances of another region have their events there. */
    private static boolean isCopy(StoredChange change) {
        return RegionNames.isCopy(change.parts(1).get(0));
    }
}
