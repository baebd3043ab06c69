package dev.store.raft.keyspace;

/**
 * The versions of the state machine's behavior, like Kafka's metadata version or etcd's cluster version. All members
 * must apply an entry in the same way, even during a rolling upgrade, so each entry carries its feature level. The
 * leader raises the level once every member has reported that it supports it. Older entries keep their level.
 *
 * <p>The highest level of any applied entry is stored in the row {@code Rows.META_FORMAT}. A version that does not
 * support that level refuses to open the state.
 */
public final class FeatureLevel {
    /** The lowest level that a leader writes, and below which a member takes no writes. {@link ApplyRules} has the older ones. */
    public static final int MINIMUM = 14;

    /** The level that adds staged releases of configuration, the records that mark the targets of references, and those of groups' homes and of events. */
    public static final int STAGED_RELEASES = 15;

    /** The highest level that this version supports. A release adds at most one, and only if apply or a stored record changes. */
    public static final int NEWEST = STAGED_RELEASES;

    private FeatureLevel() {}
}
