package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.keyspace.znode.ZnodeException;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeIdentity;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeTxn;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Converts ACLs between the form that clients use and the stored one. */
final class AclRequests {
    static final String DIGEST = "digest";
    static final String IP = "ip";
    static final String X509 = "x509";

    /** In an ACL, this scheme stands for the identities with which the client has authenticated. */
    private static final String AUTH = "auth";

    static final int IDENTITY_CHARACTERS = 1_024;

    private AclRequests() {}

    /** Returns a request with its ACLs in the stored form. An operation with an invalid ACL gets an error, and ends the request. */
    static ZnodeTxn resolve(ZnodeTxn txn, List<ZnodeIdentity> identities) {
        ZnodeTxn.Builder resolved = ZnodeTxn.newBuilder();
        long bytes = 0;
        for (ZnodeOp op : txn.getOpsList()) {
            boolean hasAcl = op.getType() == ZnodeOp.Type.TYPE_CREATE || op.getType() == ZnodeOp.Type.TYPE_SET_ACL;
            try {
                ZnodeOp next = hasAcl && op.getError() == 0 ? withStoredAcl(op, identities) : op;
                bytes += next.getSerializedSize();
                // The scheme "auth" and replaced invalid UTF-8 can make a request larger than its frame.
                ZnodeException.require(bytes <= Limits.ZOOKEEPER_REQUEST_BYTES, ZnodeError.BAD_ARGUMENTS);
                resolved.addOps(next);
            } catch (ZnodeException e) {
                resolved.addOps(ZnodeOp.newBuilder()
                        .setType(op.getType())
                        .setZnode(op.getZnode().length() > Limits.ZNODE_PATH_BYTES ? "" : op.getZnode())
                        .setError(e.error().code()));
                break;
            }
        }
        return resolved.build();
    }

    private static ZnodeOp withStoredAcl(ZnodeOp op, List<ZnodeIdentity> identities) {
        if (op.getAclList().equals(ZnodeAcls.OPEN)) {
            return op.toBuilder().clearAcl().build();
        }
        // ZooKeeper checks this much of the path first.
        ZnodeException.require(
                op.getType() == ZnodeOp.Type.TYPE_SET_ACL
                        ? ZnodePaths.isValid(op.getZnode())
                        : ZnodePaths.isStorable(op.getZnode()),
                ZnodeError.BAD_ARGUMENTS);
        requireValid(op.getAclCount() > 0 && op.getAclCount() <= Limits.ZNODE_ACL_ENTRIES);
        ZnodeOp.Builder stored = op.toBuilder().clearAcl();
        for (ZnodeAcl entry : new LinkedHashSet<>(op.getAclList())) {
            List<ZnodeIdentity> meant = entry.getIdentity().getScheme().equals(AUTH)
                    ? identities.stream()
                            .filter(identity -> !identity.getScheme().equals(IP))
                            .toList()
                    : List.of(validated(entry.getIdentity()));
            meant.forEach(identity -> stored.addAcl(entry.toBuilder().setIdentity(identity)));
            requireValid(!meant.isEmpty() && stored.getAclCount() <= Limits.ZNODE_ACL_ENTRIES);
        }
        // Some clients compute their own digest instead of using the scheme "auth".
        List<ZnodeAcl> acl = ZnodeAcls.withHolders(stored.getAclList(), identities);
        return stored.clearAcl().addAllAcl(acl).build();
    }

    private static ZnodeIdentity validated(ZnodeIdentity identity) {
        String text = identity.getText();
        requireValid(text.length() <= IDENTITY_CHARACTERS);
        switch (identity.getScheme()) {
            case IP -> {
                return network(text);
            }
            case DIGEST -> requireValid(text.matches("[^:]*:[^:]+:*"));
            case X509 -> requireValid(isDistinguishedName(text));
            default -> requireValid(identity.equals(ZnodeAcls.ANYONE));
        }
        return identity;
    }

    private static boolean isDistinguishedName(String text) {
        try {
            var _ = new X500Principal(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** The identity of an address, or of a network such as {@code 10.0.0.0/8}. */
    static ZnodeIdentity network(String text) {
        String[] parts = text.split("/", 2);
        byte[] address = NetUtil.createByteArrayFromIpAddressString(parts[0]);
        if (address == null || (parts.length == 2 && !parts[1].matches("[0-9]{1,3}"))) {
            throw new ZnodeException(ZnodeError.INVALID_ACL);
        }
        int bits = parts.length == 2 ? Integer.parseInt(parts[1]) : address.length * Byte.SIZE;
        requireValid(bits <= address.length * Byte.SIZE);
        return ZnodeIdentity.newBuilder()
                .setScheme(IP)
                .setText(text)
                .setIp(ByteString.copyFrom(address))
                .setIpBits(bits)
                .build();
    }

    private static void requireValid(boolean valid) {
        ZnodeException.require(valid, ZnodeError.INVALID_ACL);
    }

    /**
     * Returns an ACL with the client's token in place of those that it replaces. A client that copies the ACL to another node
     * would otherwise lock itself out. A token with fewer roles stays beside it, because a client that edits the ACL would otherwise
     * lock that token out.
     */
    static List<ZnodeAcl> withOwnToken(List<ZnodeAcl> stored, List<ZnodeIdentity> identities) {
        List<ZnodeAcl> shown = new ArrayList<>();
        for (ZnodeAcl entry : stored) {
            ZnodeIdentity named = entry.getIdentity();
            ZnodeIdentity own = identities.stream()
                    .filter(identity -> ZnodeAcls.replaces(identity, named))
                    .findFirst()
                    .orElse(named);
            ZnodeAcl replaced = entry.toBuilder().setIdentity(own).build();
            boolean keeps = !ZnodeAcls.replaces(named, own);
            shown.add(keeps ? entry : replaced);
            if (keeps && !stored.contains(replaced)) {
                shown.add(replaced);
            }
        }
        return shown;
    }

    /** A stored ACL as a client sees it. Only a client with the permission ADMIN sees the hashes of passwords. */
    static List<ZnodeAcl> shown(List<ZnodeAcl> stored, boolean admin) {
        if (stored.isEmpty()) {
            return ZnodeAcls.OPEN;
        }
        return stored.stream()
                .map(entry -> admin || !entry.getIdentity().getScheme().equals(DIGEST)
                        ? entry
                        : entry.toBuilder()
                                .setIdentity(entry.getIdentity().toBuilder().setText(user(entry.getIdentity()) + ":x"))
                                .build())
                .toList();
    }

    /** The name of an identity, without the hash of a password. */
    static String user(ZnodeIdentity identity) {
        return identity.getScheme().equals(DIGEST) ? identity.getText().split(":", 2)[0] : identity.getText();
    }
}
