package dev.store.server.keys.access;

import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.BuiltInRoles;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.settings.RootPassword;
import dev.store.server.keys.accounts.AccountDraft;
import dev.store.server.keys.accounts.Accounts;
import dev.store.server.keys.accounts.ModeChange;
import dev.store.server.keys.accounts.UserChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the first administrator and enforces access control in one write, unless the cluster's mode has ever been set. Until
 * then the authorizer already enforces, so the cluster is never open. Every member tries, and only the first write succeeds.
 */
final class AccessBootstrap implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessBootstrap.class);
    private static final Caller JOB = Caller.job("bootstrap");
    private static final String ROOT = "root";

    private final ServerContext context;
    private final Accounts accounts;
    private final RootPassword password;
    private final AtomicBoolean runningOrDone = new AtomicBoolean();
    private final AtomicBoolean warned = new AtomicBoolean();

    AccessBootstrap(ServerContext context, Accounts accounts, RootPassword password) {
        this.context = context;
        this.accounts = accounts;
        this.password = password;
    }

    /** Starts the write without blocking. A failed write is retried on the next call. */
    @Override
    public void run() {
        if (runningOrDone.get() || !context.replica().info().ready() || runningOrDone.getAndSet(true)) {
            return;
        }
        var _ = CompletableFuture.completedFuture(context.replica())
                .thenCompose(replica ->
                        replica.access().isModeSet() ? CompletableFuture.<Void>completedFuture(null) : write())
                .exceptionally(failure -> {
                    // A follower also fails while it catches up with a cluster that has long had its administrator.
                    var info = context.replica().info();
                    if (info.name().equals(info.leader()) && !warned.getAndSet(true)) {
                        LOG.warn(
                                "cannot create the first administrator yet, which needs all members to have started; retrying: {}",
                                GrpcErrors.unwrap(failure).toString());
                    }
                    runningOrDone.set(false);
                    return null;
                });
    }

    private CompletableFuture<Void> write() {
        AtomicBoolean first = new AtomicBoolean();
        return accounts.passwords()
                .hash(password.text())
                .thenCompose(hash -> accounts.change(JOB, draft -> first.set(plan(draft, hash))))
                .thenAccept(changed -> {
                    if (first.get()) {
                        record(changed.revision());
                    }
                });
    }

    /** Returns false if there is nothing to write. */
    private static boolean plan(AccountDraft draft, String hash) {
        if (draft.isModeSet()) {
            return false;
        }
        new UserChange(ROOT, draft.user(ROOT) == null, hash, List.of(BuiltInRoles.ADMINISTRATOR), List.of())
                .accept(draft);
        new ModeChange(AccessMode.ACCESS_MODE_ENFORCE).accept(draft);
        return true;
    }

    private void record(long revision) {
        LOG.info("created the first administrator and enforced access control: user={} revision={}", ROOT, revision);
        var user = ChangeUserRequest.newBuilder()
                .setName(ROOT)
                .addAddRoles(BuiltInRoles.ADMINISTRATOR)
                .build();
        var mode = SetAccessModeRequest.newBuilder()
                .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                .build();
        context.authorizer()
                .recordAdminAction(JOB, AccessGrpc.getChangeUserMethod().getFullMethodName(), user, revision);
        context.authorizer()
                .recordAdminAction(JOB, AccessGrpc.getSetAccessModeMethod().getFullMethodName(), mode, revision);
    }
}
