package dev.store.api.discovery;

import dev.store.api.client.StoreClient;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes targets such as {@code store:///payments} work in any grpc-java channel. The channel watches the instances of
 * the service, and balances its calls over them by weight.
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry().register(new StoreNameResolverProvider(store));
 * ManagedChannel channel = Grpc.newChannelBuilder("store:///payments", InsecureChannelCredentials.create()).build();
 * }</pre>
 *
 * <p>{@code store:///payments?port=grpc&zone=eu-1a&region=eu-1&version=2} selects a port by name, prefers a zone and a
 * region, and calls only one version. {@code store://NAMESPACE/payments} names a namespace. The channel's own service
 * config (timeouts, retries) and {@code defaultLoadBalancingPolicy} apply only with {@code balancing=channel}.
 *
 * <p>If {@code STORE_ENDPOINTS} is set, gRPC discovers this provider automatically. It then connects as described in
 * {@link dev.store.api.client.StoreClientBuilder#environment}.
 */
public final class StoreNameResolverProvider extends NameResolverProvider {
    private static final String SCHEME = "store";
    /** Lower than that of DNS, which stays the default for names without a scheme. */
    private static final int PRIORITY = 3;

    private final @Nullable StoreClient given;

    /** Creates a provider that connects to the members in {@code STORE_ENDPOINTS}. Used by the service loader. */
    public StoreNameResolverProvider() {
        this.given = null;
    }

    /** Creates a provider that uses this client, which must stay open as long as the channels. */
    public StoreNameResolverProvider(StoreClient client) {
        this.given = client;
    }

    @Override
    protected boolean isAvailable() {
        return given != null || !endpoints().isEmpty();
    }

    private static String endpoints() {
        return Objects.requireNonNullElse(System.getenv("STORE_ENDPOINTS"), "");
    }

    @Override
    protected int priority() {
        return given == null ? PRIORITY : PRIORITY + 1;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!SCHEME.equals(String.valueOf(target.getScheme()).toLowerCase(Locale.ROOT))) {
            return null;
        }
        ChannelBalancer.register();
        StoreClient client = given;
        boolean own = client == null;
        StoreClient used = client == null
                ? StoreClient.builder().environment(System.getenv()).build()
                : client;
        return new StoreNameResolver(StoreTarget.parse(target), used, own, args, InetAddress::getAllByName);
    }
}
