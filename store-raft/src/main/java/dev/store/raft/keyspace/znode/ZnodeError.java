package dev.store.raft.keyspace.znode;

/** ZooKeeper's error codes. They are part of the results in the log. */
public enum ZnodeError {
    OK(0),
    /** An operation of a multi that was not tried, because an earlier one failed. */
    RUNTIME_INCONSISTENCY(-2),
    UNIMPLEMENTED(-6),
    BAD_ARGUMENTS(-8),
    NO_NODE(-101),
    NO_AUTH(-102),
    BAD_VERSION(-103),
    NO_CHILDREN_FOR_EPHEMERALS(-108),
    NODE_EXISTS(-110),
    NOT_EMPTY(-111),
    INVALID_ACL(-114),
    AUTH_FAILED(-115),
    NO_WATCHER(-121),
    RECONFIG_DISABLED(-123),
    QUOTA_EXCEEDED(-125);

    private static final ZnodeError[] ALL = values();

    private final int code;

    ZnodeError(int code) {
        this.code = code;
    }

    /** The number in the protocol. */
    public int code() {
        return code;
    }

    /** The error with a number. */
    public static ZnodeError of(int code) {
        for (ZnodeError error : ALL) {
            if (error.code == code) {
                return error;
            }
        }
        throw new IllegalArgumentException("ZooKeeper error: " + code + " (expected: a known code)");
    }
}
