package dev.store.server.backup;

import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import dev.store.api.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the S3 client's requests with one deadline for the whole exchange. The client's own transport has no write timeout, so a
 * server that stops reading would block it forever.
 */
final class S3Transport implements com.github.davidmoten.aws.lw.client.HttpClient {

    private static final int TIMEOUT_SECONDS = 30;

    private final HttpClient http;

    S3Transport(Optional<Path> caFile) {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(5));
        caFile.ifPresent(
                file -> builder.sslContext(TlsFiles.read(file, null, null).context()));
        this.http = builder.build();
    }

    @Override
    public ResponseInputStream request(
            URL url,
            String method,
            Map<String, String> headers,
            byte @Nullable [] body,
            int connectMillis,
            int readMillis)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url.toString()))
                .method(
                        method,
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach((name, value) -> {
            // Java sets these itself.
            if (!name.equalsIgnoreCase("host") && !name.equalsIgnoreCase("content-length")) {
                request.header(name, value);
            }
        });
        ByteString.Output received = ByteString.newOutput();
        HttpResponse<Void> response = await(http.sendAsync(
                request.build(),
                HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(bytes -> {
                    if (received.size() > Target.MAX_OBJECT_BYTES) {
                        throw new UncheckedIOException(new Target.Refused("the response is too large"));
                    }
                    received.write(bytes, 0, bytes.length);
                }))));
        InputStream content = received.toByteString().newInput();
        return new ResponseInputStream(
                content, response.statusCode(), response.headers().map(), content);
    }

    private static HttpResponse<Void> await(Future<HttpResponse<Void>> exchange) throws IOException {
        try {
            return exchange.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw classify(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            exchange.cancel(true);
            throw new IOException("no response within " + TIMEOUT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            exchange.cancel(true);
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static IOException classify(Throwable failure) {
        if (Throwables.getRootCause(failure) instanceof Target.Refused refused) {
            return refused;
        }
        if (isTlsMisconfigured(failure)) {
            return new Target.Refused("TLS failed; check backup.s3-ca-file and the scheme of backup.s3-endpoint: "
                    + failure.getMessage());
        }
        return new IOException(
                failure instanceof ConnectException
                        ? "the host is unknown or refuses connections; check backup.s3-endpoint"
                        : failure.toString(),
                failure);
    }

    /** Whether the server has a bad certificate or no TLS. Java also reports a reset during the handshake as an SSLException. */
    static boolean isTlsMisconfigured(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof CertificateException
                        || (cause instanceof SSLException
                                && String.valueOf(cause.getMessage()).contains("plaintext")));
    }
}
