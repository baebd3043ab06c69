package dev.store.server.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests when a peer channel reconnects. */
class ReconnectPolicyTest {
    private final AtomicLong now = new AtomicLong(1);
    private final FakeChannel channel = new FakeChannel();
    private final ReconnectPolicy reconnectPolicy = new ReconnectPolicy(channel, now::get);

    @Test
    void callsResetTheBackoffAtALimitedRate() {
        channel.state = ConnectivityState.TRANSIENT_FAILURE;
        now.addAndGet(ReconnectPolicy.PAUSE_NANOS);

        reconnectPolicy.beforeCall();
        reconnectPolicy.beforeCall();
        assertThat(channel.dialed).isEqualTo(1);

        now.addAndGet(ReconnectPolicy.PAUSE_NANOS);
        reconnectPolicy.beforeCall();
        assertThat(channel.dialed).isEqualTo(2);
    }

    @Test
    void anEstablishedConnectionIsLeftAlone() {
        channel.state = ConnectivityState.READY;
        now.addAndGet(ReconnectPolicy.PAUSE_NANOS);

        reconnectPolicy.beforeCall();

        assertThat(channel.dialed).isZero();
    }

    @Test
    void aConnectionAttemptThatHangsIsStartedAfresh() {
        channel.state = ConnectivityState.CONNECTING;
        reconnectPolicy.beforeCall();
        now.addAndGet(ReconnectPolicy.CONNECT_TIMEOUT_NANOS - 1);
        reconnectPolicy.beforeCall();
        assertThat(channel.restarted).isZero();

        now.addAndGet(ReconnectPolicy.PAUSE_NANOS);
        reconnectPolicy.beforeCall();
        reconnectPolicy.beforeCall();

        assertThat(channel.restarted).isEqualTo(1);
    }

    private static final class FakeChannel extends ManagedChannel {
        ConnectivityState state = ConnectivityState.IDLE;
        int dialed;
        int restarted;

        @Override
        public void enterIdle() {
            restarted++;
        }

        @Override
        public ConnectivityState getState(boolean requestConnection) {
            return state;
        }

        @Override
        public void resetConnectBackoff() {
            dialed++;
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }

        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String authority() {
            return "";
        }
    }
}
