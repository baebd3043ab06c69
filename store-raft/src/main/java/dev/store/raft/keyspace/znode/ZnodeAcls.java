package dev.store.raft.keyspace.znode;

import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeIdentity;
import java.util.List;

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

    private static boolean matches(ZnodeIdentity identity, ZnodeIdentity wanted) {
        if (wanted.getIp().isEmpty()) {
            return identity.equals(wanted);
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
