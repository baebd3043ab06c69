package dev.store.api.access;

import dev.store.api.client.Calls;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.CreateTokenResponse;
import dev.store.api.v1.ListTokensRequest;
import dev.store.api.v1.ListTokensResponse;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.api.v1.RevokeTokenResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Manages service tokens. A write with an unknown outcome is not retried; check {@link #list} before you repeat it. */
public final class ServiceTokens {
    private final Calls calls;

    ServiceTokens(Calls calls) {
        this.calls = calls;
    }

    /** Lists all tokens, sorted by name, without their secrets. */
    public CompletableFuture<List<ServiceToken>> list() {
        return calls.repeatable(
                        AccessGrpc.getListTokensMethod(),
                        ListTokensRequest.getDefaultInstance(),
                        ListTokensResponse::getHeader)
                .thenApply(response ->
                        response.getTokensList().stream().map(ServiceToken::of).toList());
    }

    /** Creates a token that never expires. Fails with TOKEN_EXISTS if the name is taken. */
    public CompletableFuture<NewToken> create(String name, String... roles) {
        return create(name, Duration.ZERO, roles);
    }

    /** Creates a token with the given lifetime. */
    public CompletableFuture<NewToken> create(String name, Duration life, String... roles) {
        CreateTokenRequest request = CreateTokenRequest.newBuilder()
                .setName(name)
                .setTtlMs(life.toMillis())
                .addAllRoles(List.of(roles))
                .build();
        return calls.once(AccessGrpc.getCreateTokenMethod(), request, CreateTokenResponse::getHeader)
                .thenApply(NewToken::of);
    }

    /** Revokes a token, and returns the revision at which this takes effect. */
    public CompletableFuture<Long> revoke(String name) {
        return calls.once(
                        AccessGrpc.getRevokeTokenMethod(),
                        RevokeTokenRequest.newBuilder().setName(name).build(),
                        RevokeTokenResponse::getHeader)
                .thenApply(response -> response.getHeader().getRevision());
    }
}
