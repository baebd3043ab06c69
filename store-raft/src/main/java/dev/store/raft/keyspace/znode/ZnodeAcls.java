package dev.store.raft.keyspace.znode;

import dev.store.raft.v1.TokenHolder;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeIdentity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Evaluates ZooKeeper's ACLs. An ACL belongs to one node, and is not inherited. */
public final class ZnodeAcls {
    public static final int READ = 1;
    static final int WRITE = 2;
    static final int CREATE = 4;
    static final int DELETE = 8;
    public static final int ADMIN = 16;
    private static final int ALL = 31;

    public static final ZnodeIdentity ANYONE =
            ZnodeIdentity.newBuilder().setScheme("world").setText("anyone").build();

    /** The usual ACL, which is stored as an empty list. */
    public static final List<ZnodeAcl> OPEN = List.of(
            ZnodeAcl.newBuilder().setPermissions(ALL).setIdentity(ANYONE).build());

    private ZnodeAcls() {}

    /** The permission bits that a stored ACL gives to a client with these identities. */
    public static int granted(List<ZnodeAcl> acl, List<ZnodeIdentity> identities) {
        int granted = acl.isEmpty() ? ALL : 0;
        for (ZnodeAcl entry : acl) {
            ZnodeIdentity wanted = entry.getIdentity();
            if (wanted.equals(ANYONE) || identities.stream().anyMatch(identity -> matches(identity, wanted))) {
                granted |= entry.getPermissions();
            }
        }
        return granted;
    }

    /**
     * Whether an identity is a token that replaces the wanted one: it has the same principal, or all of its roles. Some of the
     * roles are not enough, because tenants can share a role for a common path.
     */
    public static boolean replaces(ZnodeIdentity identity, ZnodeIdentity wanted) {
        TokenHolder next = identity.getHolder();
        TokenHolder first = wanted.getHolder();
        return wanted.hasHolder()
                && (next.getPrincipal().equals(first.getPrincipal())
                        || (first.getRolesCount() > 0 && next.getRolesList().containsAll(first.getRolesList())));
    }

    /** Returns an ACL whose entries without a holder have that of the known identity with the same name, if there is one. */
    public static List<ZnodeAcl> withHolders(List<ZnodeAcl> acl, List<ZnodeIdentity> known) {
        Map<String, ZnodeIdentity> tokens = new TreeMap<>();
        known.stream().filter(ZnodeIdentity::hasHolder).forEach(token -> tokens.put(token.getText(), token));
        return acl.stream()
                .map(entry -> {
                    ZnodeIdentity named = entry.getIdentity();
                    ZnodeIdentity token = named.hasHolder() ? null : tokens.get(named.getText());
                    return token != null && hasSameName(token, named)
                            ? entry.toBuilder().setIdentity(token).build()
                            : entry;
                })
                .toList();
    }

    private static boolean hasSameName(ZnodeIdentity one, ZnodeIdentity other) {
        return one.getScheme().equals(other.getScheme()) && one.getText().equals(other.getText());
    }

    private static boolean matches(ZnodeIdentity identity, ZnodeIdentity wanted) {
        if (wanted.getIp().isEmpty()) {
            return hasSameName(identity, wanted) || replaces(identity, wanted);
        }
        if (identity.getIp().size() != wanted.getIp().size()) {
            return false;
        }
        for (int bit = 0; bit < wanted.getIpBits(); bit += Byte.SIZE) {
            int different =
                    identity.getIp().byteAt(bit / Byte.SIZE) ^ wanted.getIp().byteAt(bit / Byte.SIZE);
            if ((different & 0xff) >> Math.max(0, bit + Byte.SIZE - wanted.getIpBits()) != 0) {
                return false;
            }
        }
        return true;
    }
}
