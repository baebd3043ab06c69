package dev.store.cli.access;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.FinishOidcLoginRequest;
import dev.store.api.v1.FinishOidcLoginResponse;
import dev.store.api.v1.StartOidcLoginRequest;
import dev.store.api.v1.StartOidcLoginResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/** The result of a login at an identity provider, which the user completes in a browser. */
record BrowserLogin(String provider, FinishOidcLoginResponse response) {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * Shows the provider's URL, and waits for the user.
     *
     * @param clients each step gets its own client, because a connection may not last until the user has finished
     * @param provider may be empty if the cluster has only one
     * @param port the port on loopback to which the browser returns; 0 for any
     */
    static BrowserLogin run(Context context, Supplier<BlockingClient> clients, String provider, int port)
            throws IOException {
        try (LoopbackRedirect redirect = new LoopbackRedirect(port)) {
            StartOidcLoginResponse started;
            try (BlockingClient client = clients.get()) {
                started = client.unary(
                        AccessGrpc.getStartOidcLoginMethod(),
                        StartOidcLoginRequest.newBuilder()
                                .setProvider(provider)
                                .setRedirectUri(redirect.uri())
                                .build());
            }
            redirect.expect(started.getAttempt().getState());
            show(context, started.getAuthorizationUrl());
            String query = redirect.await(TIMEOUT);
            if (query == null) {
                throw new LocalFailure(
                        "UNAUTHENTICATED",
                        "the browser did not return from the identity provider within " + TIMEOUT.toMinutes()
                                + " minutes",
                        "If the provider showed an error, check its client-id, and that it allows the redirect URI "
                                + redirect.uri() + ".",
                        ExitCode.DENIED);
            }
            FinishOidcLoginRequest request = FinishOidcLoginRequest.newBuilder()
                    .setAttempt(started.getAttempt())
                    .setQuery(query)
                    .build();
            return new BrowserLogin(started.getAttempt().getProvider(), finish(clients, request));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the login was interrupted");
        }
    }

    private static FinishOidcLoginResponse finish(Supplier<BlockingClient> clients, FinishOidcLoginRequest request) {
        try (BlockingClient client = clients.get()) {
            return client.unary(AccessGrpc.getFinishOidcLoginMethod(), request);
        } catch (StoreException e) {
            // The usual hint for this code recommends a password.
            throw e.code() == ErrorCode.UNAUTHENTICATED
                    ? new LocalFailure(e.code().name(), String.valueOf(e.getMessage()), "", ExitCode.DENIED)
                    : e;
        }
    }

    private static void show(Context context, String url) throws IOException {
        // The programs that open a URL also open files and start applications.
        if (!url.matches("(?i)https?://[!-~]+")) {
            throw new IOException("the provider's URL: " + PrintableText.of(url) + " (expected: an http(s) URL)");
        }
        context.err().println("Log in at this URL, in a browser on this machine:\n\n  " + url + "\n");
        context.err().flush();
        String browser = browser(context);
        if (!browser.isEmpty()) {
            try {
                new ProcessBuilder(browser, url)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
            } catch (IOException e) {
                context.err().println("store: cannot start " + browser + "; open the URL yourself");
            }
        }
    }

    /** The program that opens a URL; empty for none. */
    private static String browser(Context context) {
        Map<String, String> environment = context.environment();
        if (environment.containsKey("BROWSER") || !context.terminal().err()) {
            return environment.getOrDefault("BROWSER", "");
        }
        if (System.getProperty("os.name").startsWith("Mac")) {
            return "open";
        }
        return environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY") ? "xdg-open" : "";
    }

    /** Omits the tokens. */
    @Override
    public String toString() {
        return response.getPrincipal();
    }
}
