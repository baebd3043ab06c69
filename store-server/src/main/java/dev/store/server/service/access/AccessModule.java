package dev.store.server.service.access;

import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The server module for access control: the access service, identity providers and access recovery. */
public final class AccessModule implements ServerModule {
    private static final Duration KEY_REFRESH_INTERVAL = Duration.ofSeconds(10);

    private static final Duration MODE_POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Duration RECOVERY_POLL_INTERVAL = Duration.ofSeconds(1);

    private volatile @Nullable InsecurePortWarnings exposure;
    private volatile @Nullable IdentityProviders providers;

    @Override
    public List<String> problems() {
        InsecurePortWarnings open = exposure;
        IdentityProviders external = providers;
        return open == null || external == null
                ? List.of()
                : Stream.concat(open.problems().stream(), external.problems().stream())
                        .toList();
    }

    @Override
    public void open(ServerContext core, Ports ports) {
        DenialCounter refusals = new DenialCounter(System::nanoTime);
        InsecurePortWarnings open = new InsecurePortWarnings(
                core.settings(), () -> core.authorizer().table().mode());
        exposure = open;
        core.threads().every(MODE_POLL_INTERVAL, "exposure", () -> {
            // The access control mode is not known until the member is ready.
            if (core.replica().info().ready()) {
                open.run();
            }
        });
        core.authorizer().add(refusals);
        IdentityProviders external =
                new IdentityProviders(core.settings().access().allProviders(), core.authorizer()::table);
        providers = external;
        core.authorizer().add(external);
        external.refreshKeys();
        core.threads().every(KEY_REFRESH_INTERVAL, "identity provider key refresh", external::refreshKeys);
        core.threads().every(RECOVERY_POLL_INTERVAL, "access recovery", new AccessRecovery(core));
        ports.grpc().add(new AccessService(core, new PermissionQueries(core.authorizer(), core.headers()), refusals));
    }
}
