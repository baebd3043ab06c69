package dev.store.cli.xds;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A client of the admin interface of an Envoy on this machine. */
record EnvoyAdmin(Path socket) {
    private static final int MAX_BYTES = 4 << 20;
    private static final long TIMEOUT_SECONDS = 30;
    private static final Pattern SOCKET =
            Pattern.compile("\"pipe\"\\s*:\\s*\\{[^{}]*?\"path\"\\s*:\\s*\"([^\"\\\\\\p{Cntrl}]+)\"");

    /** Requests, unsent responses, and the calls and TCP connections of a sidecar's application. */
    private static final Pattern WORK =
            Pattern.compile("(?m)^(http\\.(gateway|inbound|outbound)\\.downstream_(rq_active|cx_tx_bytes_buffered)"
                    + "|cluster\\.store\\+app\\+.*\\.upstream_rq_active): [1-9]");

    /** The interface that a bootstrap file names. */
    static EnvoyAdmin of(Path bootstrap) {
        String problem = "names no admin socket";
        try (InputStream in = Files.newInputStream(bootstrap)) {
            Matcher socket = SOCKET.matcher(new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
            if (socket.find()) {
                return new EnvoyAdmin(Path.of(socket.group(1)));
            }
        } catch (IOException e) {
            problem = "cannot be read";
        }
        throw new StoreException(
                ErrorCode.INVALID_ARGUMENT,
                bootstrap + " " + problem
                        + " (expected: a file from `store xds bootstrap --for envoy --metrics PORT`)");
    }

    /** Makes {@code /ready} fail, and makes Envoy close each HTTP connection after its next response. */
    void failHealthCheck() throws IOException {
        var _ = post("/healthcheck/fail");
    }

    boolean isBusy() throws IOException {
        return WORK.matcher(post("/stats?usedonly&filter=rq_active|tx_bytes_buffered"))
                .find();
    }

    void quit() throws IOException {
        var _ = post("/quitquitquit");
    }

    private String post(String path) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // A channel has no read timeout.
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(() -> abort(channel));
            channel.connect(UnixDomainSocketAddress.of(socket));
            channel.write(StandardCharsets.UTF_8.encode(
                    "POST " + path + " HTTP/1.1\r\nhost: admin\r\ncontent-length: 0\r\nconnection: close\r\n\r\n"));
            String response =
                    new String(Channels.newInputStream(channel).readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            if (!response.isEmpty() && !response.startsWith("HTTP/1.1 200")) {
                throw new IOException(response.lines().findFirst().orElse(""));
            }
            return response;
        } catch (IOException e) {
            throw new IOException(
                    "cannot use Envoy's admin socket " + socket + ": "
                            + Objects.requireNonNullElse(e.getMessage(), "timed out")
                            + "; run this command as Envoy's user, while Envoy runs",
                    e);
        }
    }

    private static void abort(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
