package dev.store.server.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Delete;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.core.grpc.Gate;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.List;

/** Enforces rights on a node of a test, for whom each caller is a token. */
public final class TestRights {
    private final TestCluster.Node node;

    private TestRights(TestCluster.Node node) {
        this.node = node;
    }

    /** From now on only who has a right may do something; {@code root} may do everything. */
    public static TestRights enforce(TestCluster.Node node) {
        TestRights rights = new TestRights(node);
        Replica replica = node.server().replica();
        TestCluster.await("members that know of rights", () -> {
            // Each entry of the log says by which rules it is applied.
            rights.token("root", "administrator");
            return replica.featureLevel() >= FeatureLevel.ACCESS;
        });
        rights.enforce();
        return rights;
    }

    /** Enforces rights again, if somebody has ended that. */
    public void enforce() {
        if (node.server().replica().access().mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            put(
                    RecordKey.of(RecordKind.ACCESS_MODE),
                    AccessModeRecord.newBuilder()
                            .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                            .build());
        }
    }

    /** Makes a role, or another one of it. */
    public TestRights role(String name, Grant... grants) {
        put(
                RecordKey.of(RecordKind.ROLE, name),
                AccessRoleRecord.newBuilder().addAllGrants(List.of(grants)).build());
        return this;
    }

    /** Makes a token, or gives it other roles. */
    public TestRights token(String name, String... roles) {
        put(
                RecordKey.of(RecordKind.TOKEN, name),
                AccessTokenRecord.newBuilder()
                        .setHash(Gate.hash(secret(name)))
                        .addAllRoles(List.of(roles))
                        .build());
        return this;
    }

    /** Makes a user, who proves by a certificate who he is. */
    public TestRights user(String name, String... roles) {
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

    /** The node, for whoever has that token. */
    public Channel as(String token) {
        Metadata proof = new Metadata();
        proof.put(Gate.AUTHORIZATION, "Bearer " + secret(token));
        return ClientInterceptors.intercept(node.channel(), MetadataUtils.newAttachHeadersInterceptor(proof));
    }

    /** What a token proves itself with. */
    public static String secret(String token) {
        return "secret of " + token;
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
