package dev.store.server.core.peer;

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
class RedialTest {
    private final AtomicLong now = new AtomicLong(1);
    private final FakeChannel channel = new FakeChannel();
    private final Redial redial = new Redial(channel, now::get);

    @Test
    void aMemberThatDidNotAnswerIsDialedAgainAtTheNextCallButNotAtEachOne() {
        channel.state = ConnectivityState.TRANSIENT_FAILURE;
        now.addAndGet(Redial.PAUSE_NANOS);

        redial.look();
        redial.look();
        assertThat(channel.dialed).isEqualTo(1);

        now.addAndGet(Redial.PAUSE_NANOS);
        redial.look();
        assertThat(channel.dialed).isEqualTo(2);
    }

    @Test
    void aConnectionThatStandsIsLeftAlone() {
        channel.state = ConnectivityState.READY;
        now.addAndGet(Redial.PAUSE_NANOS);

        redial.look();

        assertThat(channel.dialed).isZero();
    }

    @Test
    void aConnectionAttemptThatHangsIsStartedAfresh() {
        channel.state = ConnectivityState.CONNECTING;
        redial.look();
        now.addAndGet(Redial.CONNECT_TIMEOUT_NANOS - 1);
        redial.look();
        assertThat(channel.restarted).isZero();

        now.addAndGet(Redial.PAUSE_NANOS);
        redial.look();
        redial.look();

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
