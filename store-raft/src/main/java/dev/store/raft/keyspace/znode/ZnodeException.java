package dev.store.raft.keyspace.znode;

/** The failure of a ZooKeeper operation. Clients cause these routinely, so it has no stack trace. */
public final class ZnodeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ZnodeError error;

    public ZnodeException(ZnodeError error) {
        super(error.name(), null, false, false);
        this.error = error;
    }

    public ZnodeError error() {
        return error;
    }

    /** Fails with an error unless a condition holds. */
    public static void require(boolean condition, ZnodeError otherwise) {
        if (!condition) {
            throw new ZnodeException(otherwise);
        }
    }
}
