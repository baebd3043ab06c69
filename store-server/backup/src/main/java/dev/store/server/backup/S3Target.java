package dev.store.server.backup;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;

/**
 * A {@link Target} in an S3-compatible bucket. It sends a request once, and leaves retries to the caller. Only the later pages of a
 * listing are repeated here, because the caller would have to start at the first page again.
 */
final class S3Target implements Target {

    private static final int MAX_PAGES = 10_000;
    private static final Duration PAGE_RETRY_TIME = Duration.ofSeconds(10);

    private final String region;
    private final S3Credentials credentials;
    private final S3Transport transport;
    private final String bucketUrl;
    private final String prefix;

    /** Returns the interface, so that the JVM loads the S3 classes only when this is called. */
    static Target open(BackupSettings settings) {
        return new S3Target(settings.target(), settings.s3());
    }

    S3Target(String target, BackupSettings.S3 settings) {
        String[] bucketAndPrefix = withSlash(target).substring("s3://".length()).split("/", 2);
        this.region = settings.region();
        this.credentials = S3Credentials.of(settings);
        this.transport = new S3Transport(settings.caFile());
        this.bucketUrl = bucketUrl(bucketAndPrefix[0], settings);
        this.prefix = bucketAndPrefix[1];
    }

    static String bucketUrl(String bucket, BackupSettings.S3 settings) {
        String endpoint = settings.endpoint().isEmpty()
                ? "https://s3." + settings.region() + "."
                        + PartitionMetadata.of(Region.of(settings.region())).dnsSuffix()
                : settings.endpoint();
        // The signature covers the Host header, from which Java omits a default port.
        String server = withSlash(endpoint).replaceFirst("^(https:.*):443/$|^(http:.*):80/$", "$1$2/");
        return settings.virtualHosted() ? server.replace("://", "://" + bucket + ".") : server + bucket;
    }

    private static String withSlash(String url) {
        return url.endsWith("/") ? url : url + "/";
    }

    @Override
    @SuppressWarnings("deprecation") // MD5 is the checksum that buckets with Object Lock require
    public void put(String path, byte[] content) throws IOException {
        String md5 = Base64.getEncoder()
                .encodeToString(Hashing.md5().hashBytes(content).asBytes());
        String action = "write " + path + " to";
        check(
                action,
                send(
                        action,
                        object(path)
                                .method(HttpMethod.PUT)
                                .header("Content-MD5", md5)
                                .requestBody(content)));
    }

    @Override
    public byte @Nullable [] get(String path) throws IOException {
        String action = "read " + path + " from";
        S3Response response = send(action, object(path));
        if (response.isMissingObject()) {
            return null;
        }
        check(action, response);
        return response.body();
    }

    @Override
    public void delete(String path) throws IOException {
        String action = "delete " + path + " from";
        S3Response response = send(action, object(path).method(HttpMethod.DELETE));
        if (!response.isMissingObject()) {
            check(action, response);
        }
    }

    @Override
    public void list(String directory, ObjLongConsumer<String> visitor) throws IOException {
        String parent = prefix + directory;
        S3Page page = page(parent, S3Page.FIRST);
        for (int pages = 1; pages <= MAX_PAGES; pages++) {
            page.sizes().forEach(visitor::accept);
            if (page.next().isEmpty()) {
                return;
            }
            page = laterPage(parent, page.next());
        }
        throw new Refused(failed("list") + "more than " + MAX_PAGES + " pages");
    }

    private S3Page laterPage(String parent, Map<String, String> position) throws IOException {
        long start = System.nanoTime();
        for (long pauseMillis = 100; ; pauseMillis *= 2) {
            try {
                return page(parent, position);
            } catch (IOException e) {
                if (e instanceof Refused || System.nanoTime() - start > PAGE_RETRY_TIME.toNanos()) {
                    throw e;
                }
            }
            try {
                Thread.sleep(pauseMillis);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException(failed("list") + "interrupted");
            }
        }
    }

    private S3Page page(String parent, Map<String, String> position) throws IOException {
        Request request = request(bucketUrl).query("delimiter", "/");
        position.forEach(request::query);
        S3Response response = send("list", parent.isEmpty() ? request : request.query("prefix", parent));
        if (position.equals(S3Page.FIRST) && response.isUnsupported()) {
            return page(parent, S3Page.FIRST_OF_VERSION_1);
        }
        check("list", response);
        return S3Page.parse(response.text(), parent, position, failed("list"));
    }

    private Request object(String path) throws IOException {
        return request(withSlash(bucketUrl) + prefix + path);
    }

    private Request request(String url) throws IOException {
        return Client.s3()
                .region(region)
                .credentials(credentials.get())
                .httpClient(transport)
                .retryMaxAttempts(1)
                .build()
                .url(url);
    }

    private S3Response send(String action, Request request) throws IOException {
        try (ResponseInputStream response = request.responseInputStream()) {
            return new S3Response(response.statusCode(), response.readAllBytes());
        } catch (RuntimeException e) {
            // The library wraps the transport's exception.
            Throwable cause = Throwables.getCausalChain(e).stream()
                    .filter(IOException.class::isInstance)
                    .findFirst()
                    .orElse(e);
            String message = failed(action) + cause.getMessage();
            throw cause instanceof Refused ? new Refused(message) : new IOException(message, e);
        }
    }

    private void check(String action, S3Response response) throws IOException {
        if (!response.isSuccess()) {
            boolean renewable = response.rejectsCredentials() && credentials.discard();
            String message = failed(action) + response.describe(credentials.setting());
            throw renewable || response.isTemporary() ? new IOException(message) : new Refused(message);
        }
    }

    private String failed(String action) {
        return "cannot " + action + " " + bucketUrl + ": ";
    }
}
