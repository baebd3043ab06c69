package dev.store.server.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Delete;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.kernel.auth.Authorizer;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.List;

/** Enforces access control on a test node, and creates roles and a token for each caller. */
public final class TestAccessControl {
    private final TestCluster.Node node;

    private TestAccessControl(TestCluster.Node node) {
        this.node = node;
    }

    /** Enforces access control from now on. The token {@code root} is an administrator. */
    public static TestAccessControl enforce(TestCluster.Node node) {
        TestAccessControl permissions = new TestAccessControl(node);
        permissions.token("root", "administrator");
        permissions.enforce();
        return permissions;
    }

    /** Enforces access control again, in case a test has turned it off. */
    public void enforce() {
        if (node.server().replica().access().mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            put(
                    RecordKey.of(RecordKind.ACCESS_MODE),
                    AccessModeRecord.newBuilder()
                            .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                            .build());
        }
    }

    /** Creates or replaces a role. */
    public TestAccessControl role(String name, Grant... grants) {
        put(
                RecordKey.of(RecordKind.ROLE, name),
                AccessRoleRecord.newBuilder().addAllGrants(List.of(grants)).build());
        return this;
    }

    /** Creates a token, or replaces its roles. */
    public TestAccessControl token(String name, String... roles) {
        put(
                RecordKey.of(RecordKind.TOKEN, name),
                AccessTokenRecord.newBuilder()
                        .setHash(Authorizer.hash(secret(name)))
                        .addAllRoles(List.of(roles))
                        .build());
        return this;
    }

    /** Creates a user that authenticates with a certificate. */
    public TestAccessControl user(String name, String... roles) {
        put(
                RecordKey.of(RecordKind.USER, name),
                AccessUserRecord.newBuilder().addAllRoles(List.of(roles)).build());
        return this;
    }

    /** Revokes a token. */
    public void revoke(String name) {
        KeySelector key = KeySelector.newBuilder()
                .setKey(RecordKey.of(RecordKind.TOKEN, name))
                .build();
        propose(records().setDelete(Delete.newBuilder().setKeys(key)).build());
    }

    /** A channel to the node that authenticates with this token. */
    public Channel as(String token) {
        Metadata headers = new Metadata();
        headers.put(Authorizer.AUTHORIZATION, "Bearer " + secret(token));
        return ClientInterceptors.intercept(node.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** The secret of a token. */
    public static String secret(String token) {
        return "secret-of-" + token;
    }

    private void put(ByteString key, MessageLite value) {
        propose(records()
                .setPut(Put.newBuilder().setKey(key).setValue(value.toByteString()))
                .build());
    }

    private static Command.Builder records() {
        return Caller.job("test").command().setArea(Area.AREA_RECORDS);
    }

    private void propose(Command command) {
        CommandResult result = node.server().replica().propose(command).join();
        if (result.hasFailure()) {
            throw new AssertionError(result.getFailure().getMessage());
        }
    }
}
