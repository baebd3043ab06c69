package dev.store.cli.command;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.cli.ScriptedMember;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ManagedChannelProvider;
import io.grpc.ManagedChannelRegistry;
import io.grpc.okhttp.OkHttpChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that the Java client does not deadlock when a callback waits for a lock that a caller holds. It uses the
 * OkHttp transport, as the long-running commands do. The test class path also has Netty, which would otherwise take
 * precedence.
 */
@Timeout(60)
class CallbackLockTest {
    private final ManagedChannelProvider first = new OkHttpFirst();

    private static final class OkHttpFirst extends ManagedChannelProvider {
        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 10;
        }

        @Override
        protected Collection<Class<? extends SocketAddress>> getSupportedSocketAddressTypes() {
            return List.of(InetSocketAddress.class);
        }

        @Override
        protected ManagedChannelBuilder<?> builderForAddress(String name, int port) {
            return OkHttpChannelBuilder.forAddress(name, port);
        }

        @Override
        protected ManagedChannelBuilder<?> builderForTarget(String target) {
            return OkHttpChannelBuilder.forTarget(target);
        }

        @Override
        protected NewChannelBuilderResult newChannelBuilder(String target, ChannelCredentials credentials) {
            return NewChannelBuilderResult.channelBuilder(OkHttpChannelBuilder.forTarget(target, credentials));
        }
    }

    @BeforeEach
    void registerProvider() {
        ManagedChannelRegistry.getDefaultRegistry().register(first);
    }

    @AfterEach
    void deregisterProvider() {
        ManagedChannelRegistry.getDefaultRegistry().deregister(first);
    }

    @Test
    void aLockHolderCanCallWhileACallbackWaitsForThatLock() throws IOException {
        Object lock = new Object();
        CountDownLatch listening = new CountDownLatch(1);
        CountDownLatch responded = new CountDownLatch(1);
        try (ScriptedMember member = ScriptedMember.start(unary(KVGrpc.getGetMethod(), request -> {
                    await(listening);
                    return GetResponse.getDefaultInstance();
                }));
                StoreClient client = StoreClient.connect(member.endpoint())) {
            CompletableFuture<Void> waiting = client.kv().get("a").thenRun(() -> {
                responded.countDown();
                synchronized (lock) {
                    assertThat(Thread.holdsLock(lock)).isTrue();
                }
            });
            CompletableFuture<Boolean> calling = CompletableFuture.supplyAsync(() -> {
                synchronized (lock) {
                    listening.countDown();
                    await(responded);
                    return client.kv().get("b").isCancelled();
                }
            });

            assertThat(calling).succeedsWithin(20, TimeUnit.SECONDS);
            assertThat(waiting).succeedsWithin(20, TimeUnit.SECONDS);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
