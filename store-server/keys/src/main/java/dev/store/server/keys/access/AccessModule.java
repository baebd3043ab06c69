package dev.store.server.keys.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.keys.accounts.Accounts;
import dev.store.server.keys.accounts.ExpiredCredentials;
import dev.store.server.keys.accounts.LoginRenewal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The server module for access control: the access service, identity providers and access recovery. */
public final class AccessModule implements ServerModule {
    private static final Duration KEY_REFRESH_INTERVAL = Duration.ofSeconds(10);

    private static final Duration RECOVERY_POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Duration BOOTSTRAP_POLL_INTERVAL = Duration.ofMillis(250);

    private volatile @Nullable IdentityProviders providers;
    private @Nullable Accounts accounts;
    private Supplier<CompletableFuture<?>> enforcementCheck = () -> CompletableFuture.completedFuture(null);

    /** The users, roles and tokens. Available once the module is open. */
    public Accounts accounts() {
        return Objects.requireNonNull(accounts);
    }

    /** Sets the check that stored data must pass before access control is enforced. Call it before the node serves requests. */
    public void checkBeforeEnforcing(Supplier<CompletableFuture<?>> check) {
        enforcementCheck = check;
    }

    @Override
    public List<String> problems() {
        IdentityProviders external = providers;
        return external == null ? List.of() : external.problems();
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        accounts = new Accounts(context.replica(), context.reads(), context.records());
        accounts.checkBeforeEnforcing(() -> enforcementCheck.get());
        DenialCounter denials = new DenialCounter(System::nanoTime);
        context.authorizer().add(denials);
        IdentityProviders external =
                new IdentityProviders(context.settings().access().allProviders(), context.authorizer()::table);
        providers = external;
        context.authorizer().add(external);
        external.refreshKeys();
        context.threads().every(KEY_REFRESH_INTERVAL, "identity provider key refresh", external::refreshKeys);
        context.threads().every(RECOVERY_POLL_INTERVAL, "access recovery", new AccessRecovery(context, accounts()));
        startCredentialExpiry(context);
        context.threads().every(LoginRenewal.INTERVAL, "renew logins", () -> {
            var _ = accounts().renewal().renew();
        });
        context.settings()
                .access()
                .rootPassword()
                .ifPresent(password -> context.threads()
                        .every(
                                BOOTSTRAP_POLL_INTERVAL,
                                "access bootstrap",
                                new AccessBootstrap(context, accounts(), password)));
        ports.grpc()
                .add(new AccessService(
                        context,
                        accounts(),
                        new PermissionQueries(context.authorizer(), context.headers()),
                        denials,
                        new OidcLogins(external.oidcClients(), context.headers())));
    }

    private void startCredentialExpiry(ServerContext context) {
        ObjLongConsumer<String> audit = (token, revision) -> context.authorizer()
                .recordAdminAction(
                        ExpiredCredentials.JOB,
                        AccessGrpc.getRevokeTokenMethod().getFullMethodName(),
                        RevokeTokenRequest.newBuilder().setName(token).build(),
                        revision);
        ExpiredCredentials expired = new ExpiredCredentials(
                accounts(), context.replica(), context.clock(), ExpiredCredentials.KEPT_TOKENS, audit);
        context.sweepOnLeader(
                ExpiredCredentials.INTERVAL, "expired credentials", () -> expired.run(System.currentTimeMillis()));
    }
}
