package dev.store.api.client;

import com.google.common.collect.MapMaker;
import dev.store.api.text.HostPort;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.ProxiedSocketAddress;
import io.grpc.StatusOr;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells the {@link ConnectionRace} of each channel to an endpoint which addresses to dial, and when. It replaces gRPC's DNS resolver,
 * which has a cache and a backoff of its own. Thread-safe.
 */
final class Dialer {
    /** How a channel's resolver hands the dialer, and the channel's facilities, to its balancer. */
    record Target(Dialer dialer, NameResolver.Args args) {
        static final Attributes.Key<Target> KEY = Attributes.Key.create("store.target");
    }

    private static final long HUNG_DELAY_NANOS = 400_000_000L;
    private static final int DIALS_WHILE_HUNG = 8;
    private static final long FIRST_DELAY_NANOS = 1_500_000_000L;
    private static final long LATER_DELAY_NANOS = 4_000_000_000L;

    /** gRPC finds a resolver only by the scheme of a channel's target, so the target names the dialer by its id. */
    private static final Map<String, Dialer> BY_ID = new MapMaker().weakValues().makeMap();

    private static final AtomicLong LAST_ID = new AtomicLong();
    private static final String SCHEME = Provider.register();

    private final String id = Long.toString(LAST_ID.incrementAndGet());
    private final String authority;
    private final HostPort address;
    private final HostLookup lookup;
    private final Hangs hangs;
    private final BooleanSupplier redials;

    /** The address of the last connection, which the client has probably left for a reason. */
    private volatile @Nullable SocketAddress last;

    /**
     * Creates the dialer.
     *
     * @param redials whether an address that does not respond may be dialed again meanwhile, in case it is a balancer's
     */
    Dialer(String authority, HostLookup.Resolver resolver, Hangs hangs, BooleanSupplier redials) {
        this.authority = authority;
        this.address = HostPort.parse(authority, null);
        this.lookup = new HostLookup(address.host(), resolver);
        this.hangs = hangs;
        this.redials = redials;
    }

    /** Looks the host up, and passes on its addresses in the order in which to dial them. Blocks. */
    void lookUp(NameResolver.Args args, Consumer<List<SocketAddress>> result) throws IOException {
        ProxiedSocketAddress proxied =
                args.getProxyDetector().proxyFor(InetSocketAddress.createUnresolved(address.host(), address.port()));
        if (proxied != null) {
            result.accept(List.of(proxied));
            return;
        }
        List<InetAddress> found = lookup.addresses();
        List<SocketAddress> ordered = new ArrayList<>();
        for (InetAddress one : found) {
            ordered.add(new InetSocketAddress(one, address.port()));
        }
        SocketAddress avoided = last;
        if (avoided != null) {
            Collections.shuffle(ordered);
            if (ordered.remove(avoided)) {
                ordered.add(avoided);
            }
        }
        result.accept(ordered);
        lookup.compareSpellings(found);
    }

    void used(SocketAddress dialed) {
        last = dialed;
    }

    boolean redials() {
        return redials.getAsBoolean();
    }

    /** How long to wait for a connection, after this many dials, before the next one starts. */
    long delayNanos(int dials) {
        if (hangs.isLikely() && dials < DIALS_WHILE_HUNG) {
            return HUNG_DELAY_NANOS;
        }
        return dials < Endpoints.PATHS ? FIRST_DELAY_NANOS : LATER_DELAY_NANOS;
    }

    String host() {
        return address.host();
    }

    /** The target of a channel that uses this dialer. */
    String target() {
        BY_ID.put(id, this);
        return SCHEME + ":///" + id;
    }

    private NameResolver resolver(NameResolver.Args args) {
        return new NameResolver() {
            @Override
            public String getServiceAuthority() {
                return authority;
            }

            @Override
            public void start(Listener2 listener) {
                SocketAddress unresolved = InetSocketAddress.createUnresolved(address.host(), address.port());
                listener.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(List.of(new EquivalentAddressGroup(unresolved))))
                        .setAttributes(Attributes.newBuilder()
                                .set(Target.KEY, new Target(Dialer.this, args))
                                .build())
                        .build());
            }

            @Override
            public void shutdown() {
                // The balancer makes the lookups.
            }
        };
    }

    private static final class Provider extends NameResolverProvider {
        /** Several copies of this class may share one gRPC, and each needs its own scheme. */
        private final String scheme = "store-member-" + System.identityHashCode(Provider.class);

        static String register() {
            Provider provider = new Provider();
            NameResolverRegistry.getDefaultRegistry().register(provider);
            return provider.scheme;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** The lowest, so that the application's targets without a scheme keep their resolver. */
        @Override
        protected int priority() {
            return 0;
        }

        @Override
        public String getDefaultScheme() {
            return scheme;
        }

        @Override
        public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
            if (!scheme.equals(target.getScheme())) {
                return null;
            }
            return BY_ID.computeIfAbsent(target.getPath().substring(1), _ -> {
                        throw new IllegalStateException(target + ": its client no longer exists");
                    })
                    .resolver(args);
        }
    }
}
