package dev.store.raft.keyspace;

/** The feature levels at which {@link ApplyRules} change. Recorded logs fix these numbers. */
public final class OldLevels {
    public static final int FIRST = 1;
    public static final int BOUNDED = 2;
    public static final int ACCESS = 3;
    public static final int OWNERSHIP = 4;
    public static final int ADAPTER_PARITY = 5;
    public static final int FLEET = 7;
    public static final int ZOOKEEPER = 10;
    public static final int CLEANUP = 11;
    public static final int IMPORT = 12;

    private OldLevels() {}
}
