package dev.store.server.backup;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import dev.store.api.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpResponse;

/**
 * Sends the S3 client's requests with one deadline for the whole exchange. The SDK's transport on the JDK has no write timeout, so a
 * server that stops reading would block it forever.
 */
final class S3Transport implements SdkHttpClient {

    private static final int TIMEOUT_SECONDS = 30;

    /** Java sets these itself, or refuses them. */
    private static final Set<String> RESTRICTED_HEADERS = Set.of("host", "content-length", "expect");

    private final HttpClient http;

    S3Transport(Optional<Path> caFile) {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(5));
        caFile.ifPresent(
                file -> builder.sslContext(TlsFiles.read(file, null, null).context()));
        this.http = builder.build();
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                return send(request);
            }

            @Override
            public void abort() { // The SDK has no timeout of its own here.
            }
        };
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    private HttpExecuteResponse send(HttpExecuteRequest signed) throws IOException {
        ContentStreamProvider body = signed.contentStreamProvider().orElse(null);
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        signed.httpRequest().getUri())
                .method(
                        signed.httpRequest().method().name(),
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(
                                        body.newStream().readAllBytes()));
        signed.httpRequest().forEachHeader((name, values) -> {
            if (!RESTRICTED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> request.header(name, value));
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
        return HttpExecuteResponse.builder()
                .response(SdkHttpResponse.builder()
                        .statusCode(response.statusCode())
                        .headers(response.headers().map())
                        .build())
                .responseBody(
                        AbortableInputStream.create(received.toByteString().newInput()))
                .build();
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
