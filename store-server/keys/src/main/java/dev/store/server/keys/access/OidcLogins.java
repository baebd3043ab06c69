package dev.store.server.keys.access;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.text.TokenText;
import dev.store.api.v1.FinishOidcLoginRequest;
import dev.store.api.v1.FinishOidcLoginResponse;
import dev.store.api.v1.ListOidcProvidersResponse;
import dev.store.api.v1.OidcAttempt;
import dev.store.api.v1.RenewOidcLoginRequest;
import dev.store.api.v1.RenewOidcLoginResponse;
import dev.store.api.v1.RevokeOidcLoginRequest;
import dev.store.api.v1.RevokeOidcLoginResponse;
import dev.store.api.v1.StartOidcLoginRequest;
import dev.store.api.v1.StartOidcLoginResponse;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.keys.accounts.AccountValidation;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The methods for sign-in with OpenID Connect. This class validates the requests, and moves them off the event loops. Anyone
 * may call them, so each provider has a few threads and a short queue of its own.
 */
final class OidcLogins {
    private static final int THREADS = 4;
    private static final int QUEUED_REQUESTS = 32;
    private static final int MAX_URI_CHARACTERS = 2_048;
    private static final int MAX_QUERY_CHARACTERS = 16_384;

    /** The syntax of a code verifier (RFC 7636, section 4.1), which the generated state and nonce have too. */
    private static final Pattern RANDOM_VALUE = Pattern.compile("[\\w.~-]{43,128}");

    private final Map<String, Provider> providers = new LinkedHashMap<>();
    private final ResponseHeaders headers;

    private record Provider(OidcClient client, Executor threads) {}

    OidcLogins(List<OidcClient> clients, ResponseHeaders headers) {
        this.headers = headers;
        clients.forEach(client -> providers.put(client.name(), new Provider(client, threads())));
    }

    /** The threads exit when they are idle. */
    private static Executor threads() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                1,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(QUEUED_REQUESTS),
                new DefaultThreadFactory("store-issuer", true));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    CompletableFuture<ListOidcProvidersResponse> list() {
        return CompletableFuture.completedFuture(ListOidcProvidersResponse.newBuilder()
                .setHeader(headers.now())
                .addAllProviders(providers.keySet())
                .build());
    }

    CompletableFuture<StartOidcLoginResponse> start(StartOidcLoginRequest request) {
        checkRedirectUri(request.getRedirectUri());
        return run(
                request.getProvider(),
                client -> client.start(request.getRedirectUri())
                        .setHeader(headers.now())
                        .build());
    }

    CompletableFuture<FinishOidcLoginResponse> finish(FinishOidcLoginRequest request) {
        OidcAttempt attempt = request.getAttempt();
        if (!List.of(attempt.getState(), attempt.getNonce(), attempt.getCodeVerifier()).stream()
                .allMatch(RANDOM_VALUE.asMatchPredicate())) {
            throw AccountValidation.invalid("attempt", "incomplete", "the attempt that StartOidcLogin returned");
        }
        checkRedirectUri(attempt.getRedirectUri());
        checkLength("query", request.getQuery(), MAX_QUERY_CHARACTERS);
        return run(
                attempt.getProvider(),
                client -> client.finish(attempt, request.getQuery())
                        .setHeader(headers.now())
                        .build());
    }

    CompletableFuture<RenewOidcLoginResponse> renew(RenewOidcLoginRequest request) {
        checkLength("refresh_token", request.getRefreshToken(), TokenText.MOST_CHARACTERS);
        return run(
                request.getProvider(),
                client -> RenewOidcLoginResponse.newBuilder()
                        .setTokens(client.renew(request.getRefreshToken()))
                        .setHeader(headers.now())
                        .build());
    }

    CompletableFuture<RevokeOidcLoginResponse> revoke(RevokeOidcLoginRequest request) {
        checkLength("refresh_token", request.getRefreshToken(), TokenText.MOST_CHARACTERS);
        return run(request.getProvider(), client -> {
            client.revoke(request.getRefreshToken());
            return RevokeOidcLoginResponse.newBuilder().setHeader(headers.now()).build();
        });
    }

    private <R> CompletableFuture<R> run(String name, Function<OidcClient, R> step) {
        Provider provider = provider(name);
        try {
            return CompletableFuture.supplyAsync(() -> step.apply(provider.client()), provider.threads());
        } catch (RejectedExecutionException e) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "too many logins are waiting for identity provider "
                            + provider.client().name() + "; try again in a moment");
        }
    }

    private Provider provider(String name) {
        Provider provider = name.isEmpty() && providers.size() == 1
                ? providers.values().iterator().next()
                : providers.get(name);
        if (provider == null) {
            throw AccountValidation.invalid(
                    "provider",
                    name.isEmpty() ? "missing" : PrintableText.of(name),
                    providers.isEmpty()
                            ? "a provider with a client-id in access.providers, but this member has none"
                            : "one of " + String.join(", ", providers.keySet()));
        }
        return provider;
    }

    /** The member never redirects to this URI. The provider does, after comparing it with the registered ones. */
    private static void checkRedirectUri(String text) {
        checkLength("redirect_uri", text, MAX_URI_CHARACTERS);
        if (!isPlainWebUrl(text)) {
            throw AccountValidation.invalid(
                    "redirect_uri", PrintableText.of(text), "an http(s) URL without a user, query or fragment");
        }
    }

    private static boolean isPlainWebUrl(String text) {
        try {
            URI uri = new URI(text);
            return String.valueOf(uri.getScheme()).matches("https?")
                    && uri.getRawAuthority() != null
                    && !uri.getRawAuthority().contains("@")
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null;
        } catch (URISyntaxException | NumberFormatException e) {
            return false;
        }
    }

    /** The message never quotes the value, which may be a credential. */
    private static void checkLength(String field, String value, int max) {
        if (value.isBlank() || value.length() > max) {
            throw AccountValidation.invalid(field, value.strip().length() + " characters", "1 to " + max);
        }
    }
}
