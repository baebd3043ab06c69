package dev.store.server.kernel.http;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.LoginRequest;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.collections.BoundedMap;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Supports HTTP Basic authentication. Each user name and password is exchanged for a login token once, and later
 * requests with the same credentials use the cached token.
 */
final class BasicAuthenticator {
    private static final String SCHEME = "Basic ";
    private static final int MAX_CACHED = 1_000;

    /** For this long, a member may not yet have applied a login that it requested itself. */
    private static final long APPLY_GRACE_MS = 5_000;

    /** A token is replaced this long before it expires, so that it does not expire during a request. */
    private static final long EXPIRY_MARGIN_MS = 60_000;

    private record Login(String token, long madeAtMs, long expiresAtMs) {}

    private final Authorizer authorizer;
    private final AdapterCalls calls;

    /** Salts the cache keys, so that passwords cannot be looked up from them even though the hash function is known. */
    private final String salt = UUID.randomUUID().toString();

    /** Guarded by itself. */
    private final Map<ByteString, Login> known = BoundedMap.lru(MAX_CACHED);

    BasicAuthenticator(Authorizer authorizer, AdapterCalls calls) {
        this.authorizer = authorizer;
        this.calls = calls;
    }

    /** The Base64-encoded name and password of a request; null if it uses another scheme or has no credential. */
    static @Nullable String credentials(HttpRequest request) {
        String header = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        return header != null && header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? header.substring(SCHEME.length()).strip()
                : null;
    }

    /**
     * Completes with a copy of the request that carries a bearer token. Fails if the password is wrong and access
     * control is enforced.
     */
    CompletableFuture<HttpRequest> logIn(ServiceRequestContext context, HttpRequest request, String credentials) {
        ByteString key = Authorizer.hash(salt + credentials);
        Login login = find(key);
        if (login != null) {
            return CompletableFuture.completedFuture(with(context, request, login.token()));
        }
        return calls.logIn(context, read(credentials)).handle((made, failure) -> {
            if (failure == null) {
                synchronized (known) {
                    known.put(key, new Login(made.getToken(), System.currentTimeMillis(), made.getExpiresAtMs()));
                }
                return with(context, request, made.getToken());
            }
            if (authorizer.table().mode() == AccessMode.ACCESS_MODE_ENFORCE) {
                throw failure instanceof RuntimeException e ? e : new IllegalStateException(failure);
            }
            return request;
        });
    }

    /**
     * Returns the cached login if it is still valid. A token that is missing from the table was revoked, for example by
     * a password change.
     */
    private @Nullable Login find(ByteString key) {
        synchronized (known) {
            Login login = known.get(key);
            if (login == null) {
                return null;
            }
            long now = System.currentTimeMillis();
            boolean lives = now < login.expiresAtMs() - EXPIRY_MARGIN_MS
                    && (now - login.madeAtMs() < APPLY_GRACE_MS
                            || authorizer.table().credentials().find(Authorizer.hash(login.token())) != null);
            if (!lives) {
                known.remove(key);
            }
            return lives ? login : null;
        }
    }

    private static LoginRequest read(String credentials) {
        String text;
        try {
            text = new String(Base64.getDecoder().decode(credentials), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            // No user has an empty name, so this is rejected like a wrong password.
            text = "";
        }
        int colon = Math.max(0, text.indexOf(':'));
        return LoginRequest.newBuilder()
                .setUser(text.substring(0, colon))
                .setPassword(text.substring(Math.min(text.length(), colon + 1)))
                .build();
    }

    private static HttpRequest with(ServiceRequestContext context, HttpRequest request, String token) {
        HttpRequest authenticated = request.withHeaders(
                request.headers().toBuilder().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token));
        context.updateRequest(authenticated);
        return authenticated;
    }
}
