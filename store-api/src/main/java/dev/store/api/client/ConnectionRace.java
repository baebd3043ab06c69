package dev.store.api.client;

import dev.store.api.tls.TlsTrouble;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The load balancer of a channel to an endpoint. It establishes one connection, and dials further ones while the first makes no
 * progress, as in Happy Eyeballs (RFC 8305). The first to complete its handshakes wins.
 *
 * <p>A stopped process still accepts TCP connections, and a balancer or a DNS name may lead to it again. Calls wait in the channel
 * until the race is decided, so none is sent to such a member. Earlier dials run on, so a slow member is reached no later.
 *
 * <p>All code runs in the channel's synchronization context.
 */
final class ConnectionRace extends LoadBalancer {
    /** Several copies of this class may share one gRPC, and each needs its own provider. */
    static final String POLICY = register("store_connection_" + System.identityHashCode(ConnectionRace.class));

    private static final int MAX_PENDING = 4;

    private final Helper helper;

    /**
     * The subchannels that gRPC has not closed yet. It closes one only 5 s after its shutdown, and until then a call that picked it
     * too late makes it dial again and again. A second shutdown, when the channel terminates, closes it at once.
     */
    private final Set<Subchannel> unclosed = new HashSet<>();

    private Dialer.@Nullable Target target;
    private @Nullable Race race;

    private ConnectionRace(Helper helper) {
        this.helper = helper;
    }

    private static String register(String name) {
        LoadBalancerRegistry.getDefaultRegistry().register(new LoadBalancerProvider() {
            @Override
            public boolean isAvailable() {
                return true;
            }

            @Override
            public int getPriority() {
                return 5;
            }

            @Override
            public String getPolicyName() {
                return name;
            }

            @Override
            public LoadBalancer newLoadBalancer(Helper helper) {
                return new ConnectionRace(helper);
            }
        });
        return name;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        target = resolved.getAttributes().get(Dialer.Target.KEY);
        requestConnection();
        return Status.OK;
    }

    @Override
    public void handleNameResolutionError(Status error) {
        publish(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(error));
    }

    @Override
    public void requestConnection() {
        if (race == null && target != null) {
            race = new Race(target);
            publish(ConnectivityState.CONNECTING, PickResult.withNoResult());
            race.lookUp();
        }
    }

    @Override
    public void shutdown() {
        target = null;
        endRace();
        List.copyOf(unclosed).forEach(Subchannel::shutdown);
    }

    private void endRace() {
        if (race != null) {
            race.keepOnly(null);
            race = null;
        }
    }

    private void publish(ConnectivityState state, PickResult result) {
        helper.updateBalancingState(state, new SubchannelPicker() {
            @Override
            public PickResult pickSubchannel(PickSubchannelArgs args) {
                if (state == ConnectivityState.IDLE) {
                    helper.getSynchronizationContext().execute(ConnectionRace.this::requestConnection);
                }
                return result;
            }
        });
    }

    /** The dials for one connection, and then that connection until it closes. */
    private final class Race {
        private final Dialer.Target to;
        private final Queue<SocketAddress> undialed = new ArrayDeque<>();
        private final Set<SocketAddress> dialed = new HashSet<>();
        private final List<Subchannel> pending = new ArrayList<>();

        /** gRPC connects these again after a backoff, so they may still win. */
        private final List<Subchannel> failed = new ArrayList<>();

        private @Nullable Subchannel winner;
        private @Nullable ScheduledHandle timer;
        private @Nullable Status refusal;
        private int rounds;
        private boolean decided;

        Race(Dialer.Target to) {
            this.to = to;
        }

        void lookUp() {
            Objects.requireNonNull(to.args().getOffloadExecutor()).execute(() -> {
                try {
                    to.dialer()
                            .lookUp(
                                    to.args(),
                                    addresses ->
                                            helper.getSynchronizationContext().execute(() -> found(addresses)));
                } catch (IOException | RuntimeException e) {
                    Status error = Status.UNAVAILABLE
                            .withDescription(
                                    "Unable to resolve host " + to.dialer().host())
                            .withCause(e);
                    helper.getSynchronizationContext().execute(() -> notFound(error));
                }
            });
        }

        private void found(List<SocketAddress> addresses) {
            if (decided) {
                return;
            }
            addresses.stream().filter(address -> !dialed.contains(address)).forEach(undialed::add);
            if (undialed.isEmpty() && (pending.isEmpty() || to.dialer().redials())) {
                undialed.addAll(addresses);
            }
            dialNext();
        }

        private void notFound(Status error) {
            if (!decided && pending.isEmpty()) {
                publish(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(error));
            } else if (!decided) {
                dialNext();
            }
        }

        private void dialNext() {
            SocketAddress address = undialed.poll();
            if (address != null) {
                if (pending.size() == MAX_PENDING) {
                    // Keep the oldest dial: if all members are slow, it is the first to complete.
                    pending.remove(1).shutdown();
                }
                dialed.add(address);
                to.dialer().used(address);
                Subchannel dial = helper.createSubchannel(CreateSubchannelArgs.newBuilder()
                        .setAddresses(new EquivalentAddressGroup(address))
                        .build());
                pending.add(dial);
                unclosed.add(dial);
                dial.start(state -> changed(dial, address, state));
                dial.requestConnection();
            }
            cancelTimer();
            timer = helper.getSynchronizationContext()
                    .schedule(
                            this::overdue,
                            to.dialer().delayNanos(++rounds),
                            TimeUnit.NANOSECONDS,
                            helper.getScheduledExecutorService());
        }

        private void overdue() {
            if (undialed.isEmpty()) {
                lookUp();
            } else {
                dialNext();
            }
        }

        @SuppressWarnings("ReferenceEquality")
        private void changed(Subchannel dial, SocketAddress address, ConnectivityStateInfo info) {
            ConnectivityState state = info.getState();
            if (state == ConnectivityState.SHUTDOWN) {
                unclosed.remove(dial);
            }
            if (race != this) {
                return;
            }
            if (state == ConnectivityState.READY && (pending.contains(dial) || failed.contains(dial))) {
                keepOnly(dial);
                to.dialer().used(address);
                publish(state, PickResult.withSubchannel(dial));
            } else if (dial == winner || (state == ConnectivityState.IDLE && pending.contains(dial))) {
                endRace();
                publish(ConnectivityState.IDLE, PickResult.withNoResult());
            } else if (state == ConnectivityState.TRANSIENT_FAILURE && pending.remove(dial)) {
                lost(dial, info.getStatus());
            }
        }

        private void lost(Subchannel dial, Status error) {
            // A failed TLS handshake says more than another address of the host that nothing listens on.
            Status reported = refusal != null && TlsTrouble.explain(refusal.getCause()) != null ? refusal : error;
            refusal = reported;
            failed.add(dial);
            if (failed.size() > MAX_PENDING) {
                failed.remove(0).shutdown();
            }
            if (!undialed.isEmpty()) {
                dialNext();
            } else if (pending.isEmpty()) {
                cancelTimer();
                publish(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(reported));
            }
        }

        @SuppressWarnings("ReferenceEquality")
        void keepOnly(@Nullable Subchannel kept) {
            decided = true;
            cancelTimer();
            List<Subchannel> others = new ArrayList<>(pending);
            others.addAll(failed);
            if (winner != null) {
                others.add(winner);
            }
            others.stream().filter(other -> other != kept).forEach(Subchannel::shutdown);
            pending.clear();
            failed.clear();
            winner = kept;
        }

        private void cancelTimer() {
            if (timer != null) {
                timer.cancel();
            }
        }
    }
}
