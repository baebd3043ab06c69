package dev.store.raft.consensus.datadir;

import java.util.concurrent.ThreadLocalRandom;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Creates and parses the ids that identify members in the Raft configuration.
 *
 * <p>A name can be reused, for a node with an empty directory that replaces one whose disk was lost. But votes and
 * acknowledged entries belong to a data directory. So each joining node gets a unique id: its name plus a random
 * suffix. The id of a founding member (one of the cluster's initial members), or of a member that joined under a
 * version without such ids, is just its name.
 */
public final class RaftIds {
    private static final char MARK = '~';

    private RaftIds() {}

    /** Generates a new unique id. */
    static String fresh(String name) {
        return name + MARK + String.format("%08x", ThreadLocalRandom.current().nextInt());
    }

    /** Whether an id is a bare name, as the ids of founding members are. */
    public static boolean isName(String id) {
        return id.indexOf(MARK) < 0;
    }

    /** The member name in an id. */
    public static String name(String id) {
        int mark = id.indexOf(MARK);
        return mark < 0 ? id : id.substring(0, mark);
    }

    public static String name(RaftPeerId id) {
        return name(id.toString());
    }
}
