package dev.store.cli.migration;

/**
 * The fields of an entry that its server maintains. Revisions, Consul's indexes and zxids are all called revisions here.
 *
 * @param created the revision of the creation
 * @param modified the revision of the last change of the value
 */
record EntryMetadata(long created, long modified, long version, Znode znode) {
    /**
     * The fields that only a znode has. The rest of its Stat follows from these, its data and its children.
     *
     * @param sequence the number of the next sequential child
     */
    record Znode(long ctime, long mtime, int aversion, int sequence, long pzxid) {
        static final Znode NONE = new Znode(0, 0, 0, 0, 0);
    }

    static EntryMetadata ofKey(long created, long modified, long version) {
        return new EntryMetadata(created, modified, version, Znode.NONE);
    }

    long newestRevision() {
        return Math.max(modified, znode.pzxid);
    }

    boolean hasOnlyLostChildrenSince(EntryMetadata earlier) {
        Znode before = new Znode(znode.ctime, znode.mtime, znode.aversion, znode.sequence, earlier.znode.pzxid);
        return znode.pzxid > before.pzxid && earlier.equals(new EntryMetadata(created, modified, version, before));
    }

    /** Whether one history can lead from an earlier state of the same key to this one. */
    boolean canFollow(EntryMetadata earlier) {
        if (created != earlier.created) {
            return created >= earlier.modified;
        }
        // A znode's counters can overflow, so their differences are compared.
        return modified >= earlier.modified
                && (int) (version - earlier.version) >= 0
                && znode.ctime == earlier.znode.ctime
                && znode.aversion - earlier.znode.aversion >= 0
                && znode.sequence - earlier.znode.sequence >= 0;
    }
}
