package dev.store.server.nacos;

import com.google.common.base.CharMatcher;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.http.AdapterCalls;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The client of one request, with its credential. */
interface Sender {
    /** A channel whose calls are made as this client, and complete on the event loop of its request. */
    Channel channel();

    /** Authenticates the client, and checks its permissions. The check throws to deny the request. */
    CompletableFuture<Caller> authorize(BiConsumer<PermissionSet, Caller> check);

    default CompletableFuture<Permit> require(RequiredPermission required) {
        return authorize((permissions, _) -> permissions.require(required))
                .thenApply(caller -> new Permit(caller.in(required.namespace()), required));
    }

    default <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return Backend.start(() -> AdapterCalls.call(channel(), method, request));
    }

    /** Returns the value of an {@code authorization} header for a token; null if the token stands for no credential. */
    static @Nullable String credential(String token) {
        if (token.isEmpty() || token.equals(PasswordLogins.NO_TOKEN)) {
            return null;
        }
        if (token.length() > GrpcPort.MAX_HEADER_BYTES
                || !CharMatcher.inRange(' ', '~').matchesAllOf(token)) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED, "accessToken: not a token (expected: the result of a login)");
        }
        return token.startsWith("Bearer ") ? token : "Bearer " + token;
    }
}
