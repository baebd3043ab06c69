package dev.store.compat.differential.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.jspecify.annotations.Nullable;

/** Builds requests. Nothing is validated, so a path or data may be null. */
final class Requests {
    static final int ANY_VERSION = -1;
    static final int PERSISTENT_WATCH = 0;
    static final int RECURSIVE_WATCH = 1;
    /** A TTL that no test outlasts. */
    static final long LONG_TTL_MILLIS = 86_400_000;

    private Requests() {}

    static Request createNode(@Nullable String path) {
        return createNode(path, NodeKind.PERSISTENT);
    }

    static Request createNode(@Nullable String path, NodeKind kind) {
        return createNode(path, kind, "v", Acls.OPEN);
    }

    static Request createNode(@Nullable String path, NodeKind kind, @Nullable String data, @Nullable List<ACL> acl) {
        return kind.opcode() == Opcode.CREATE_TTL
                ? createTtl(path, kind.flag(), data, acl, LONG_TTL_MILLIS)
                : createNode(kind.opcode(), path, kind.flag(), data, acl);
    }

    static Request createNode(
            Opcode opcode, @Nullable String path, int flag, @Nullable String data, @Nullable List<ACL> acl) {
        return Request.of(
                opcode,
                Texts.quote(path) + " flag=" + flag + " " + Texts.quote(data) + " " + Acls.text(acl),
                new CreateRequest(path, bytes(data), acl, flag));
    }

    static Request createTtl(
            @Nullable String path, int flag, @Nullable String data, @Nullable List<ACL> acl, long ttlMillis) {
        return Request.of(
                Opcode.CREATE_TTL,
                Texts.quote(path) + " flag=" + flag + " " + Texts.quote(data) + " " + Acls.text(acl) + " ttl="
                        + ttlMillis,
                new CreateTTLRequest(path, bytes(data), acl, flag, ttlMillis));
    }

    static Request delete(@Nullable String path) {
        return delete(path, ANY_VERSION);
    }

    static Request delete(@Nullable String path, int version) {
        return Request.of(Opcode.DELETE, Texts.quote(path) + " version=" + version, new DeleteRequest(path, version));
    }

    static Request setData(@Nullable String path, @Nullable String data) {
        return setData(path, data, ANY_VERSION);
    }

    static Request setData(@Nullable String path, @Nullable String data, int version) {
        return Request.of(
                Opcode.SET_DATA,
                Texts.quote(path) + " " + Texts.quote(data) + " version=" + version,
                new SetDataRequest(path, bytes(data), version));
    }

    static Request setAcl(@Nullable String path, @Nullable List<ACL> acl, int version) {
        return Request.of(
                Opcode.SET_ACL,
                Texts.quote(path) + " " + Acls.text(acl) + " version=" + version,
                new SetACLRequest(path, acl, version));
    }

    static Request check(@Nullable String path, int version) {
        return Request.of(
                Opcode.CHECK, Texts.quote(path) + " version=" + version, new CheckVersionRequest(path, version));
    }

    /** An exists, getData, getChildren or getChildren2. They have the same body. */
    static Request read(Opcode opcode, @Nullable String path, boolean watch) {
        return Request.of(opcode, Texts.quote(path) + (watch ? " watch" : ""), new GetDataRequest(path, watch));
    }

    static Request exists(@Nullable String path) {
        return read(Opcode.EXISTS, path, false);
    }

    static Request getData(@Nullable String path) {
        return read(Opcode.GET_DATA, path, false);
    }

    static Request getChildren(@Nullable String path) {
        return read(Opcode.GET_CHILDREN2, path, false);
    }

    static Request watch(Opcode opcode, String path) {
        return read(opcode, path, true);
    }

    /** A getACL, sync, getEphemerals or getAllChildrenNumber. Their body is only a path. */
    static Request ofPath(Opcode opcode, @Nullable String path) {
        return Request.of(opcode, Texts.quote(path), new GetACLRequest(path));
    }

    static Request getAcl(@Nullable String path) {
        return ofPath(Opcode.GET_ACL, path);
    }

    /** A ping, whoAmI or closeSession. */
    static Request withoutBody(Opcode opcode) {
        return Request.of(opcode, "");
    }

    static Request addWatch(@Nullable String path, int mode) {
        return Request.of(Opcode.ADD_WATCH, Texts.quote(path) + " mode=" + mode, new AddWatchRequest(path, mode));
    }

    /** A checkWatches or removeWatches. The types are 1 children, 2 data, 3 any, 4 persistent and 5 recursive. */
    static Request ofWatches(Opcode opcode, @Nullable String path, int type) {
        return Request.of(opcode, Texts.quote(path) + " type=" + type, new CheckWatchesRequest(path, type));
    }

    /** A setWatches with three lists of paths (data, exists, children), or a setWatches2 with five (also persistent, recursive). */
    static Request setWatches(long zxid, List<List<String>> paths) {
        return paths.size() == 3
                ? Request.of(
                        Opcode.SET_WATCHES,
                        paths.toString(),
                        new SetWatches(zxid, paths.get(0), paths.get(1), paths.get(2)))
                : Request.of(
                        Opcode.SET_WATCHES2,
                        paths.toString(),
                        new SetWatches2(zxid, paths.get(0), paths.get(1), paths.get(2), paths.get(3), paths.get(4)));
    }

    static Request auth(@Nullable String scheme, @Nullable String credential) {
        return Request.of(
                Opcode.AUTH, scheme + " " + Texts.quote(credential), new AuthPacket(0, scheme, bytes(credential)));
    }

    static Request multi(Request... operations) {
        return multi(Opcode.MULTI, List.of(operations));
    }

    /** A multi or a multiRead. */
    static Request multi(Opcode opcode, List<Request> operations) {
        ByteString body = ByteString.EMPTY;
        for (Request operation : operations) {
            body = body.concat(Request.encode(new MultiHeader(operation.type(), false, -1)))
                    .concat(operation.body());
        }
        return new Request(
                opcode.code(), body.concat(Request.encode(new MultiHeader(-1, true, -1))), opcode + " " + operations);
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }
}
