package dev.store.server.service.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.server.core.access.ExpiredCredentials;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import java.time.Duration;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The server module for access control: the access service, identity providers and access recovery. */
public final class AccessModule implements ServerModule {
    private static final Duration KEY_REFRESH_INTERVAL = Duration.ofSeconds(10);

    private static final Duration RECOVERY_POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Duration BOOTSTRAP_POLL_INTERVAL = Duration.ofMillis(250);

    private volatile @Nullable IdentityProviders providers;

    @Override
    public List<String> problems() {
        IdentityProviders external = providers;
        return external == null ? List.of() : external.problems();
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        DenialCounter denials = new DenialCounter(System::nanoTime);
        context.authorizer().add(denials);
        IdentityProviders external =
                new IdentityProviders(context.settings().access().allProviders(), context.authorizer()::table);
        providers = external;
        context.authorizer().add(external);
        external.refreshKeys();
        context.threads().every(KEY_REFRESH_INTERVAL, "identity provider key refresh", external::refreshKeys);
        context.threads().every(RECOVERY_POLL_INTERVAL, "access recovery", new AccessRecovery(context));
        startCredentialExpiry(context);
        context.settings()
                .access()
                .rootPassword()
                .ifPresent(password -> context.threads()
                        .every(BOOTSTRAP_POLL_INTERVAL, "access bootstrap", new AccessBootstrap(context, password)));
        ports.grpc()
                .add(new AccessService(
                        context,
                        new PermissionQueries(context.authorizer(), context.headers()),
                        denials,
                        new OidcLogins(external.oidcClients(), context.headers())));
    }

    private static void startCredentialExpiry(ServerContext context) {
        ObjLongConsumer<String> audit = (token, revision) -> context.authorizer()
                .recordAdminAction(
                        ExpiredCredentials.JOB,
                        AccessGrpc.getRevokeTokenMethod().getFullMethodName(),
                        RevokeTokenRequest.newBuilder().setName(token).build(),
                        revision);
        ExpiredCredentials expired = new ExpiredCredentials(
                context.accounts(), context.replica(), context.clock(), ExpiredCredentials.KEPT_TOKENS, audit);
        context.threads().every(ExpiredCredentials.INTERVAL, "credential expiry", () -> {
            var _ = expired.run(System.currentTimeMillis());
        });
    }
}
