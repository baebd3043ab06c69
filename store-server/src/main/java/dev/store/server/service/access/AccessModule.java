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
    private static final Duration LOOK_AT_KEYS = Duration.ofSeconds(10);

    private static final Duration LOOK_AT_MODE = Duration.ofSeconds(1);

    private static final Duration LOOK_FOR_RECOVERY = Duration.ofSeconds(1);

    private volatile @Nullable Exposure exposure;
    private volatile @Nullable IdentityProviders providers;

    @Override
    public List<String> problems() {
        Exposure open = exposure;
        IdentityProviders external = providers;
        return open == null || external == null
                ? List.of()
                : Stream.concat(open.problems().stream(), external.problems().stream())
                        .toList();
    }

    @Override
    public void open(ServerContext core, Ports ports) {
        Refusals refusals = new Refusals(System::nanoTime);
        Exposure open = new Exposure(core.settings(), () -> core.authorizer().table().mode());
        exposure = open;
        core.threads().every(LOOK_AT_MODE, "exposure", () -> {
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
        core.threads().every(LOOK_AT_KEYS, "identity provider key refresh", external::refreshKeys);
        core.threads().every(LOOK_FOR_RECOVERY, "access recovery", new AccessRecovery(core));
        ports.grpc().add(new AccessService(core, new Who(core.authorizer(), core.headers()), refusals));
    }
}
