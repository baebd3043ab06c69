package dev.store.raft.keyspace;

import java.util.Optional;

/**
 * The type of an internal record, stored as the first byte of its key. This is a stored format: letters may only be
 * added. The comment of each kind lists the parts of its key.
 */
public enum RecordKind {
    /** An instance of a service: service, node, id. */
    INSTANCE('i'),
    /** The heartbeat of an instance, attached to its lease: service, node, id. */
    HEARTBEAT('h'),
    /** The result of a health check of an instance: service, node, id, check. */
    CHECK('k'),
    /** The policy of a service: service. */
    SERVICE('s'),
    /** An operator's drain and weight of an instance: service, node, id. */
    OVERRIDE('d'),
    /** The head record of a configuration entry, which names its latest version: group, name. */
    CONFIG('c'),
    /** The archived head record of a deleted entry: group, name. */
    CONFIG_DELETED('D'),
    /** The highest version numbers of purged entries: no parts, or one for the cluster's table. */
    VERSION_FLOORS('F'),
    /** A version of a configuration entry: group, name, number. */
    CONFIG_VERSION('v'),
    /** The schema of a group or entry: group, name (empty for the group). */
    CONFIG_SCHEMA('j'),
    /** A canary release of a configuration entry: group, name. */
    CONFIG_GRAY('g'),
    /** The retention policy for versions of configuration entries: group, name (empty for the group). */
    CONFIG_POLICY('p'),
    /** A staged release: number. From feature level 15, like the next two. */
    CONFIG_RELEASE('G'),
    /** The changes of one step of a staged release: number, index. */
    CONFIG_RELEASE_STEP('H'),
    /** An empty record that each write of a reference to an entry puts: group, name (empty for any entry of the group). */
    CONFIG_USE('U'),
    /** An approval rule: group and an empty name, or no parts for the whole namespace. */
    APPROVAL_RULE('A'),
    /** A change request: number. */
    CHANGE_REQUEST('R'),
    /** The write of an open change request: number. */
    CHANGE_CONTENT('W'),
    /** An entry in the queue of a lock, semaphore or election: name, {@linkplain LockQueue queue}, token. */
    LOCK_WAITER('l'),
    /** The position of an owner in the queue of a lock: name, lease, owner. */
    LOCK_OWNER('o'),
    /** A party of a barrier: name, number of parties, lease, owner. */
    BARRIER_PARTY('b'),
    /** A barrier or latch: name. */
    BARRIER('a'),
    /** A ZooKeeper session: number. */
    ZNODE_SESSION('S'),
    /** A node of ZooKeeper's tree: path. */
    ZNODE('X'),
    /** The counts of a node's children: path. */
    ZNODE_CHILDREN('Y'),
    /** The operations of the last ZooKeeper multi with several changes: no parts. */
    ZNODE_MULTI('M'),
    /** An empty record that is written to create a first revision, for clients that treat revision 0 as none: no parts.
     * With the name of its namespace as a part, it is written and removed at once, to leave the namespace's deletion in the history.
     */
    ORIGIN('e'),
    /** What a namespace copies from another region: region. */
    REGION_IMPORT('I'),
    /** The progress of one part of an import: region, part. */
    REGION_SYNC('P'),
    /** The home of a group that has been detached, as a {@code store.v1.GroupHome}: group. From feature level 15. */
    REGION_HOME('O'),
    /** A user: name. This and all following kinds exist only in the namespace {@code default}. */
    USER('u'),
    /** A role: name. */
    ROLE('r'),
    /** A service token: name. */
    TOKEN('t'),
    /** A login of a user: name, number. */
    LOGIN('n'),
    /** The enforcement mode of access control: no parts. */
    ACCESS_MODE('m'),
    /** The quota of a namespace: name of the namespace. */
    QUOTA('q'),
    /** The encrypted data keys of secret entries: no parts. */
    KEYRING('z'),
    /** The link to another region: region. */
    REGION_LINK('L'),
    /** The evacuation of this region: no parts. */
    EVACUATION('E'),
    /** An operator's change, as a {@code store.v1.ChangeEvent}: its revision and its index, as two numbers. From feature level 15. */
    EVENT('V');

    private static final RecordKind[] KINDS = values();

    private final byte letter;

    RecordKind(char letter) {
        this.letter = (byte) letter;
    }

    /** The first byte of the keys of this kind. */
    public byte letter() {
        return letter;
    }

    /** The kind whose keys start with a letter. */
    public static Optional<RecordKind> of(byte letter) {
        for (RecordKind kind : KINDS) {
            if (kind.letter == letter) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }
}
