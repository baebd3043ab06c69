package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.SynchronizationContext;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionRaceTest {
    private final SynchronizationContext context = new SynchronizationContext((thread, failure) -> {
        throw new AssertionError(failure);
    });
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Dial> dials = new ArrayList<>();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aChannelThatTerminatesHastensTheShutdownOfALostConnection() {
        LoadBalancer race = Objects.requireNonNull(
                        LoadBalancerRegistry.getDefaultRegistry().getProvider(ConnectionRace.POLICY))
                .newLoadBalancer(new Channel());
        context.execute(() -> {
            var _ = race.acceptResolvedAddresses(addresses());
        });
        dials.get(0).enter(ConnectivityState.READY, ConnectivityState.IDLE, ConnectivityState.SHUTDOWN);
        context.execute(race::requestConnection);
        dials.get(1).enter(ConnectivityState.READY, ConnectivityState.IDLE);

        context.execute(race::shutdown);

        assertThat(dials).extracting(dial -> dial.shutdowns).containsExactly(1, 2);
    }

    private LoadBalancer.ResolvedAddresses addresses() {
        Dialer dialer = new Dialer("127.0.0.1:1", InetAddress::getAllByName, new Hangs(), () -> false);
        NameResolver.Args args = NameResolver.Args.newBuilder()
                .setDefaultPort(1)
                .setProxyDetector(address -> null)
                .setSynchronizationContext(context)
                .setOffloadExecutor(Runnable::run)
                .setServiceConfigParser(new NameResolver.ServiceConfigParser() {
                    @Override
                    public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
                        throw new UnsupportedOperationException();
                    }
                })
                .build();
        return LoadBalancer.ResolvedAddresses.newBuilder()
                .setAddresses(List.of())
                .setAttributes(Attributes.newBuilder()
                        .set(Dialer.Target.KEY, new Dialer.Target(dialer, args))
                        .build())
                .build();
    }

    /** A subchannel that opens no connection. */
    private final class Dial extends LoadBalancer.Subchannel {
        private LoadBalancer.SubchannelStateListener listener = state -> {};
        private int shutdowns;

        void enter(ConnectivityState... states) {
            for (ConnectivityState state : states) {
                context.execute(() -> listener.onSubchannelState(ConnectivityStateInfo.forNonError(state)));
            }
        }

        @Override
        public void start(LoadBalancer.SubchannelStateListener started) {
            listener = started;
        }

        @Override
        public void shutdown() {
            shutdowns++;
        }

        @Override
        public void requestConnection() {}

        @Override
        public Attributes getAttributes() {
            return Attributes.EMPTY;
        }
    }

    private final class Channel extends LoadBalancer.Helper {
        @Override
        public LoadBalancer.Subchannel createSubchannel(LoadBalancer.CreateSubchannelArgs args) {
            Dial dial = new Dial();
            dials.add(dial);
            return dial;
        }

        @Override
        public SynchronizationContext getSynchronizationContext() {
            return context;
        }

        @Override
        public ScheduledExecutorService getScheduledExecutorService() {
            return timer;
        }

        @Override
        public void updateBalancingState(ConnectivityState state, LoadBalancer.SubchannelPicker picker) {}

        @Override
        public ManagedChannel createOobChannel(EquivalentAddressGroup addresses, String authority) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String getAuthority() {
            return "127.0.0.1:1";
        }
    }
}
