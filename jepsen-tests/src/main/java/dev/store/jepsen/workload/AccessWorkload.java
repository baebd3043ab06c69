package dev.store.jepsen.workload;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import dev.store.jepsen.history.HistoryRecorder;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The {@code access} workload: one client grants and revokes a permission while others keep writing with it. The
 * anonymous user is made an administrator, so that other workloads on the cluster are not affected.
 */
public final class AccessWorkload extends AbstractWorkload {
    /** The operation that grants the permission (argument true) or revokes it (false). */
    public static final String ALLOW = "allow";

    /** The operation that needs the permission. */
    public static final String WRITE = "write-allowed";

    private static final int CLIENTS = 9;
    private static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final String name;
    private final Grant grant;
    private final AtomicLong values = new AtomicLong();
    private final ClientThreads administrator = new ClientThreads();
    private volatile String token = "";

    public AccessWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, ClientGroup.of("access", CLIENTS, 5));
        this.name = "writer-" + Long.toHexString(random.nextLong());
        this.grant = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                .setNames(KeySelector.newBuilder().setPrefix(RandomNodeClient.bytes(name + "/")))
                .build();
    }

    @Override
    public void prepare() {
        retryUntilDone(access -> {
            var _ = access.changeUser(ChangeUserRequest.newBuilder()
                    .setName("anonymous")
                    .setCreate(true)
                    .addAddRoles("administrator")
                    .build());
        });
        // Enforcing access control requires an administrator other than the anonymous user.
        retryUntilDone(access -> {
            var _ = access.createToken(CreateTokenRequest.newBuilder()
                    .setName(name + "-administrator")
                    .addRoles("administrator")
                    .build());
        });
        retryUntilDone(access -> {
            var _ = access.changeRole(ChangeRoleRequest.newBuilder()
                    .setName(name)
                    .setCreate(true)
                    .addAddGrants(grant)
                    .build());
        });
        retryUntilDone(access -> token = access.createToken(CreateTokenRequest.newBuilder()
                        .setName(name)
                        .addRoles(name)
                        .build())
                .getSecret());
        retryUntilDone(access -> {
            var _ = access.setAccessMode(SetAccessModeRequest.newBuilder()
                    .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                    .build());
        });
    }

    /**
     * Retries a change until it succeeds, or until an earlier attempt whose response was lost turns out to have
     * succeeded.
     */
    private void retryUntilDone(Consumer<AccessGrpc.AccessBlockingStub> change) {
        Await.until(Await.TIMEOUT, "the setup of access control", () -> {
            try {
                change.accept(access(nodes.get(random.nextInt(nodes.size())).client()));
                return true;
            } catch (StatusRuntimeException e) {
                return e.getStatus().getCode() == io.grpc.Status.Code.ALREADY_EXISTS;
            }
        });
    }

    @Override
    public void start() {
        administrator.start("administrator", 1, Duration.ofMillis(100), random, mine -> {
            RandomNodeClient caller = newCaller(mine);
            AtomicLong turn = new AtomicLong();
            return () -> allow(caller, turn.incrementAndGet() % 2 == 0);
        });
        super.start();
    }

    @Override
    public void close() {
        administrator.close();
        super.close();
    }

    /**
     * Grants or revokes the permission without retrying. If an earlier attempt succeeded without a response, this one
     * is rejected, and the next one makes the opposite change.
     */
    private void allow(RandomNodeClient caller, boolean allowed) {
        ChangeRoleRequest.Builder change = ChangeRoleRequest.newBuilder().setName(name);
        ChangeRoleRequest request = (allowed ? change.addAddGrants(grant) : change.addRemoveGrants(grant)).build();
        var _ = caller.write(
                ALLOW,
                allowed,
                Map.of("key", name),
                node -> RandomNodeClient.Completion.at(
                        null, access(node).changeRole(request).getHeader().getRevision()));
    }

    @Override
    Runnable client(Random mine) {
        RandomNodeClient caller = newCaller(mine);
        Metadata credentials = new Metadata();
        credentials.put(AUTHORIZATION, "Bearer " + token);
        return () -> {
            String value = "v" + values.incrementAndGet();
            PutRequest put = PutRequest.newBuilder()
                    .setPut(Put.newBuilder()
                            .setKey(RandomNodeClient.bytes(name + "/" + mine.nextInt(100)))
                            .setValue(RandomNodeClient.bytes(value)))
                    .build();
            var _ = caller.write(
                    WRITE,
                    value,
                    Map.of("key", name),
                    node -> RandomNodeClient.Completion.at(
                            null,
                            node.kv(DEADLINE)
                                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(credentials))
                                    .put(put)
                                    .getHeader()
                                    .getRevision()));
        };
    }

    private static AccessGrpc.AccessBlockingStub access(NodeClient node) {
        return AccessGrpc.newBlockingStub(node.channel()).withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
    }
}
