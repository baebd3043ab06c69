package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.cli.command.Input;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/** Converts a znode's ACL to and from the attributes of an {@link Entry}: one line of "PERMISSIONS:SCHEME:ID" for each grant. */
final class ZnodeAcls {
    static final String HIDDEN = "its ACL is hidden without the permission ADMIN";
    private static final String OPEN = "31:world:anyone";

    private static final int READ = 1;
    private static final int CREATE = 4;
    private static final int ADMIN = 16;

    private ZnodeAcls() {}

    /** Whether an ACL keeps a client without an identity from reading the znode with its ACL, or from creating its children. */
    static boolean isProtected(ByteString attributes, boolean isParent) {
        int needed = READ | (isParent ? CREATE : 0);
        int granted = 0;
        for (ACL grant : decode(attributes)) {
            needed |= grant.getId().getScheme().equals("digest") ? ADMIN : 0;
            granted |= grant.getId().getScheme().equals("world") ? grant.getPerms() : 0;
        }
        return (granted & needed) != needed;
    }

    /** Returns why Store cannot have this ACL, or null if it can. */
    static @Nullable String problem(List<ACL> acl) {
        for (ACL grant : acl) {
            String scheme = String.valueOf(grant.getId().getScheme());
            String id = String.valueOf(grant.getId().getId());
            if (!scheme.matches("world|digest|ip|x509")) {
                return "Store lacks the ACL scheme " + Report.printable(Input.bytes(scheme));
            }
            if (scheme.equals("digest") && id.endsWith(":x")) {
                return HIDDEN;
            }
            if (!id.matches(".{0,1024}") || acl.size() > Limits.ZNODE_ACL_ENTRIES) {
                return "its ACL is too large, or has a line break";
            }
        }
        return null;
    }

    static ByteString encode(List<ACL> acl) {
        String text = acl.stream()
                .map(grant -> grant.getPerms() + ":" + grant.getId().getScheme() + ":"
                        + grant.getId().getId())
                .distinct()
                .collect(Collectors.joining("\n"));
        return text.equals(OPEN) ? ByteString.EMPTY : Input.bytes(text);
    }

    static List<ACL> decode(ByteString attributes) {
        return (attributes.isEmpty() ? OPEN : attributes.toStringUtf8())
                .lines()
                .map(line -> line.split(":", 3))
                .map(parts -> new ACL(Integer.parseInt(parts[0]), new Id(parts[1], parts[2])))
                .toList();
    }
}
