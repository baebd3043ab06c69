package dev.store.raft.consensus.folder;

import java.util.concurrent.ThreadLocalRandom;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The ids by which members know each other in the log.
 *
 * <p>A name may be given again: to a node with an empty folder in place of one whose disk was lost. Votes and acknowledged
 * entries are those of a folder, so whoever joins gets an id of its own: its name, and an end that no other folder has.
 * The members with which a cluster began, and those that joined under a version that knew no such ids, have their names.
 */
public final class RaftIds {
    private static final char MARK = '~';

    private RaftIds() {}

    /** An id that nobody had before. */
    static String fresh(String name) {
        return name + MARK + String.format("%08x", ThreadLocalRandom.current().nextInt());
    }

    /** Whether an id is a bare name, as the ids of founding members are. */
    public static boolean isName(String id) {
        return id.indexOf(MARK) < 0;
    }

    /** The name in an id. */
    public static String name(String id) {
        int mark = id.indexOf(MARK);
        return mark < 0 ? id : id.substring(0, mark);
    }

    public static String name(RaftPeerId id) {
        return name(id.toString());
    }
}
