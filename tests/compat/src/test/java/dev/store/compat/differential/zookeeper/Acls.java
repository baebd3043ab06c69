package dev.store.compat.differential.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/** Builds and formats ACLs. */
final class Acls {
    static final int READ = 1;
    static final int WRITE = 2;
    static final int CREATE = 4;
    static final int DELETE = 8;
    static final int ADMIN = 16;
    static final int ALL = 31;
    static final List<ACL> OPEN = List.of(world(ALL));

    private Acls() {}

    static ACL entry(int permissions, @Nullable String scheme, @Nullable String id) {
        return new ACL(permissions, new Id(scheme, id));
    }

    static ACL world(int permissions) {
        return entry(permissions, "world", "anyone");
    }

    /** The entry for a client that has authenticated with {@code user:password}. */
    static ACL digest(int permissions, String credential) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1").digest(credential.getBytes(UTF_8));
            String user = credential.substring(0, credential.indexOf(':'));
            return entry(permissions, "digest", user + ":" + Base64.getEncoder().encodeToString(hash));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Formats entries in their order. Adjacent digest entries with equal permissions are sorted, because ZooKeeper expands the scheme
     * {@code auth} in the order of a hash set.
     */
    static String text(@Nullable List<ACL> acl) {
        if (acl == null) {
            return "null";
        }
        List<ACL> entries = new ArrayList<>(acl);
        for (int from = 0, to = 1; to <= entries.size(); to++) {
            if (to == entries.size() || !areInterchangeable(entries.get(from), entries.get(to))) {
                entries.subList(from, to).sort(Comparator.comparing(Acls::text));
                from = to;
            }
        }
        return entries.stream().map(Acls::text).toList().toString();
    }

    private static String text(ACL entry) {
        return entry.getId().getScheme() + ":" + entry.getId().getId() + "=" + entry.getPerms();
    }

    private static boolean areInterchangeable(ACL first, ACL second) {
        return first.getPerms() == second.getPerms()
                && "digest".equals(first.getId().getScheme())
                && "digest".equals(second.getId().getScheme());
    }
}
