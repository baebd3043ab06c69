package dev.store.raft.keyspace.znode;

import dev.store.api.Limits;
import java.nio.charset.StandardCharsets;

/** ZooKeeper's rules for paths. */
public final class ZnodePaths {
    public static final String ROOT = "/";

    /** The parent of the nodes in which a ZooKeeper server describes itself. */
    public static final String SYSTEM = "/zookeeper";

    static final String CONFIG = SYSTEM + "/config";
    static final String QUOTA = SYSTEM + "/quota";

    private ZnodePaths() {}

    /** The path of the parent. The path must contain a slash. */
    public static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash == 0 ? ROOT : path.substring(0, slash);
    }

    /** The last segment of a path. */
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** The prefix of the paths of all descendants. */
    public static String below(String path) {
        return path.endsWith("/") ? path : path + "/";
    }

    /** Whether a path is that of a subtree's root or of one of its descendants. */
    public static boolean isWithin(String path, String root) {
        return path.equals(root) || path.startsWith(below(root));
    }

    /** Whether a path can be looked up. A node can exist only if its path is also {@linkplain #isValid valid}. */
    public static boolean isStorable(String path) {
        return path.indexOf('/') >= 0 && path.indexOf('\0') < 0 && fits(path);
    }

    /** Whether a path is within the limit for its size. */
    public static boolean fits(String path) {
        return path.length() <= Limits.ZNODE_PATH_BYTES / 3
                || path.getBytes(StandardCharsets.UTF_8).length <= Limits.ZNODE_PATH_BYTES;
    }

    /** Whether a path is absolute and canonical, and has only the characters that ZooKeeper allows. */
    public static boolean isValid(String path) {
        if (!path.startsWith(ROOT) || !isStorable(path)) {
            return false;
        }
        if (path.equals(ROOT)) {
            return true;
        }
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            if (Character.isISOControl(c) || (c >= 0xd800 && c <= 0xf8ff) || c >= 0xfff0) {
                return false;
            }
        }
        String closed = path + "/";
        return !closed.contains("//") && !closed.contains("/./") && !closed.contains("/../");
    }
}
