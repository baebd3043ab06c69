package dev.store.server.core.http;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.LoginRequest;
import dev.store.server.core.grpc.Gate;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Users who say their name and password with each request, as HTTP's Basic scheme has it. Each is logged in once, and that
 * login stands for the password in later requests.
 */
final class BasicLogins {
    private static final String SCHEME = "Basic ";
    private static final int MOST = 1_000;

    /** For so long a member may not have heard of a login that it asked for itself. */
    private static final long HEARD_MS = 5_000;

    /** A login that ends while a request is served would fail it. */
    private static final long SPARE_MS = 60_000;

    private record Login(String token, long madeAtMs, long expiresAtMs) {}

    private final Gate gate;
    private final Calls calls;

    /** Keeps passwords out of what is remembered, also from who knows how the hash is made. */
    private final String salt = UUID.randomUUID().toString();

    /** Guarded by itself. */
    private final Map<ByteString, Login> known = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ByteString, Login> eldest) {
            return size() > MOST;
        }
    };

    BasicLogins(Gate gate, Calls calls) {
        this.gate = gate;
        this.calls = calls;
    }

    /** The name and password of a request; null if it proves itself otherwise, or not at all. */
    static @Nullable String credentials(HttpRequest request) {
        String proof = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        return proof != null && proof.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? proof.substring(SCHEME.length()).strip()
                : null;
    }

    /**
     * Completes with the request as one that proves itself by a token. Fails if the password is wrong, unless nobody is held
     * against any right.
     */
    CompletableFuture<HttpRequest> logIn(ServiceRequestContext context, HttpRequest request, String credentials) {
        ByteString key = Gate.hash(salt + credentials);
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
            if (gate.table().mode() == AccessMode.ACCESS_MODE_ENFORCE) {
                throw failure instanceof RuntimeException e ? e : new IllegalStateException(failure);
            }
            return request;
        });
    }

    /** A login that still counts: one that is no longer there was ended, as by another password. */
    private @Nullable Login find(ByteString key) {
        synchronized (known) {
            Login login = known.get(key);
            if (login == null) {
                return null;
            }
            long now = System.currentTimeMillis();
            boolean lives = now < login.expiresAtMs() - SPARE_MS
                    && (now - login.madeAtMs() < HEARD_MS
                            || gate.table().credentials().find(Gate.hash(login.token())) != null);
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
            // Nobody has an empty name: refused as a wrong password is.
            text = "";
        }
        int colon = Math.max(0, text.indexOf(':'));
        return LoginRequest.newBuilder()
                .setUser(text.substring(0, colon))
                .setPassword(text.substring(Math.min(text.length(), colon + 1)))
                .build();
    }

    private static HttpRequest with(ServiceRequestContext context, HttpRequest request, String token) {
        HttpRequest proven = request.withHeaders(
                request.headers().toBuilder().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token));
        context.updateRequest(proven);
        return proven;
    }
}
