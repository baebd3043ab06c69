package dev.store.server.keys.access;

import dev.store.api.access.RecoveryFiles;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.BuiltInRoles;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.keys.accounts.Accounts;
import dev.store.server.keys.accounts.RecoveryToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues an administrator token when a {@link RecoveryFiles#REQUEST} appears in the data directory. This grants nothing new: a user who
 * can read and write that directory can already read and replace all data. The token is an ordinary command in the log.
 */
final class AccessRecovery implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessRecovery.class);
    private static final Caller JOB = Caller.job("recovery");

    private final ServerContext context;
    private final Accounts accounts;
    private final Path directory;
    private final AtomicBoolean running = new AtomicBoolean();

    /** Whether the failure of the current request has been logged. */
    private volatile boolean warned;

    AccessRecovery(ServerContext context, Accounts accounts) {
        this.context = context;
        this.accounts = accounts;
        this.directory = context.settings().node().data();
    }

    /** Checks for a request file without blocking. A failed recovery is retried on the next call. */
    @Override
    public void run() {
        if (!running.compareAndSet(false, true)) {
            return;
        }
        var _ = CompletableFuture.supplyAsync(
                        this::isRequested, context.threads().background())
                .thenCompose(requested -> requested ? issue() : CompletableFuture.completedFuture(null))
                .whenComplete((done, failure) -> {
                    if (failure != null && !warned) {
                        LOG.warn(
                                "access recovery failed, and is retried while the request file exists: {}",
                                GrpcErrors.unwrap(failure).toString());
                    }
                    warned = failure != null;
                    running.set(false);
                });
    }

    private boolean isRequested() {
        return Files.isRegularFile(directory.resolve(RecoveryFiles.REQUEST), LinkOption.NOFOLLOW_LINKS);
    }

    private CompletableFuture<Void> issue() {
        RecoveryToken token = new RecoveryToken(context.settings().node().name());
        return accounts.change(JOB, token)
                .thenAcceptAsync(
                        changed -> {
                            record(token, changed.revision());
                            deliver(token);
                        },
                        context.threads().background());
    }

    private void record(RecoveryToken token, long revision) {
        LOG.warn(
                "access recovery: issued an administrator token to the owner of the data directory: token={} revision={}",
                token.name(),
                revision);
        CreateTokenRequest act = CreateTokenRequest.newBuilder()
                .setName(token.name())
                .addRoles(BuiltInRoles.ADMINISTRATOR)
                .setTtlMs(RecoveryToken.LIFETIME.toMillis())
                .build();
        context.authorizer()
                .recordAdminAction(JOB, AccessGrpc.getCreateTokenMethod().getFullMethodName(), act, revision);
    }

    /**
     * Writes the token file. The request file is deleted first: otherwise a directory in which the token cannot be
     * written would cause a new token every second.
     */
    private void deliver(RecoveryToken token) {
        try {
            Files.deleteIfExists(directory.resolve(RecoveryFiles.REQUEST));
            // A temporary file is readable by its owner only.
            Path part = Files.createTempFile(directory, RecoveryFiles.TOKEN, ".part");
            try {
                Files.writeString(part, token.secret() + "\n");
                Files.move(part, directory.resolve(RecoveryFiles.TOKEN), StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
