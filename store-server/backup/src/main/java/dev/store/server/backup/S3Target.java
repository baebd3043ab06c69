package dev.store.server.backup;

import com.google.common.base.Preconditions;
import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.BytesWrapper;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsResponse;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A {@link Target} in an S3-compatible bucket. It sends a request once, and leaves retries to the caller. Only the later pages of a
 * listing are repeated here, because the caller would have to start at the first page again.
 */
final class S3Target implements Target {

    private static final int MAX_PAGES = 10_000;
    private static final Duration PAGE_RETRY_TIME = Duration.ofSeconds(10);

    private final S3Credentials credentials;
    private final S3Client client;
    private final String bucket;
    private final String bucketUrl;
    private final String prefix;

    /** Returns the interface, so that the JVM loads the S3 classes only when this is called. */
    static Target open(BackupSettings settings) {
        return new S3Target(settings.target(), settings.s3());
    }

    S3Target(String target, BackupSettings.S3 settings) {
        String[] bucketAndPrefix = withSlash(target).substring("s3://".length()).split("/", 2);
        this.credentials = S3Credentials.of(settings);
        this.client = client(settings);
        this.bucket = bucketAndPrefix[0];
        this.bucketUrl = bucketUrl(bucket, settings);
        this.prefix = bucketAndPrefix[1];
    }

    /** Sets everything that the SDK would take from the environment or a profile, and turns off what only Amazon supports. */
    private static S3Client client(BackupSettings.S3 settings) {
        return S3Client.builder()
                .region(Region.of(settings.region()))
                .endpointOverride(URI.create(endpoint(settings)))
                .forcePathStyle(!settings.virtualHosted())
                .fipsEnabled(false)
                .dualstackEnabled(false)
                .disableS3ExpressSessionAuth(true)
                .defaultsMode(DefaultsMode.STANDARD)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(client -> client.defaultProfileFile(
                                ProfileFile.aggregator().build())
                        .retryStrategy(AwsRetryStrategy.doNotRetry()))
                .httpClient(new S3Transport(settings.caFile()))
                .build();
    }

    private static String endpoint(BackupSettings.S3 settings) {
        return settings.endpoint().isEmpty()
                ? "https://s3." + settings.region() + "."
                        + PartitionMetadata.of(Region.of(settings.region())).dnsSuffix()
                : settings.endpoint().replaceFirst("/$", "");
    }

    /** The bucket as errors name it. */
    static String bucketUrl(String bucket, BackupSettings.S3 settings) {
        String server = withSlash(endpoint(settings));
        return settings.virtualHosted() ? server.replace("://", "://" + bucket + ".") : server + bucket;
    }

    private static String withSlash(String url) {
        return url.endsWith("/") ? url : url + "/";
    }

    @Override
    public void put(String path, byte[] content) throws IOException {
        // MD5 is the checksum that buckets with Object Lock require.
        String md5 = Md5Utils.md5AsBase64(content);
        var _ = send(
                "write " + path + " to",
                false,
                signed -> client.putObject(
                        put -> put.bucket(bucket)
                                .key(prefix + path)
                                .contentMD5(md5)
                                .overrideConfiguration(signed),
                        RequestBody.fromBytes(content)));
    }

    @Override
    public byte @Nullable [] get(String path) throws IOException {
        return send(
                        "read " + path + " from",
                        true,
                        signed -> client.getObjectAsBytes(
                                get -> get.bucket(bucket).key(prefix + path).overrideConfiguration(signed)))
                .map(BytesWrapper::asByteArrayUnsafe)
                .orElse(null);
    }

    @Override
    public void delete(String path) throws IOException {
        var _ = send(
                "delete " + path + " from",
                true,
                signed -> client.deleteObject(
                        delete -> delete.bucket(bucket).key(prefix + path).overrideConfiguration(signed)));
    }

    /** Uses version 1 of ListObjects, because older servers lack version 2. */
    @Override
    public void list(String directory, ObjLongConsumer<String> visitor) throws IOException {
        String parent = prefix + directory;
        String marker = null;
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            Page page = marker == null ? page(parent, null) : laterPage(parent, marker);
            if (marker != null && marker.equals(page.next)) {
                throw new Refused(failed("list") + "the server returns the same page again");
            }
            page.sizes.forEach(visitor::accept);
            marker = page.next;
            if (marker == null) {
                return;
            }
        }
        throw new Refused(failed("list") + "more than " + MAX_PAGES + " pages");
    }

    /**
     * One page of a listing.
     *
     * @param sizes the size of each child by its name; 0 for a directory
     * @param next the marker of the next page; null on the last one
     */
    private record Page(Map<String, Long> sizes, @Nullable String next) {
        static Page of(ListObjectsResponse listed, String parent, @Nullable String marker) {
            NavigableMap<String, Long> keys = new TreeMap<>();
            listed.contents().forEach(object -> keys.put(object.key(), object.size()));
            listed.commonPrefixes().forEach(child -> keys.put(child.prefix(), 0L));
            Map<String, Long> sizes = new TreeMap<>();
            keys.forEach((key, size) -> {
                Preconditions.checkArgument(key.startsWith(parent) && size != null, "not a child with a size");
                // A directory that ended the previous page can start this one, because its objects sort after the
                // marker.
                if (!(key.endsWith("/") && key.equals(marker))) {
                    sizes.put(key.substring(parent.length()), size);
                }
            });
            return new Page(
                    sizes,
                    !listed.isTruncated()
                            ? null
                            : Strings.isNullOrEmpty(listed.nextMarker()) ? keys.lastKey() : listed.nextMarker());
        }
    }

    private Page laterPage(String parent, String marker) throws IOException {
        long start = System.nanoTime();
        for (long pauseMillis = 100; ; pauseMillis *= 2) {
            try {
                return page(parent, marker);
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

    private Page page(String parent, @Nullable String marker) throws IOException {
        return send(
                        "list",
                        false,
                        signed -> Page.of(
                                client.listObjects(list -> list.bucket(bucket)
                                        .delimiter("/")
                                        .prefix(Strings.emptyToNull(parent))
                                        .marker(marker)
                                        .overrideConfiguration(signed)),
                                parent,
                                marker))
                .orElseThrow();
    }

    /** Sends one request. The result is empty if the object may be missing, and is. No error quotes the server's text. */
    private <T> Optional<T> send(
            String action, boolean mayBeMissing, Function<AwsRequestOverrideConfiguration, T> request)
            throws IOException {
        var signed = AwsRequestOverrideConfiguration.builder()
                .credentialsProvider(StaticCredentialsProvider.create(credentials.get()))
                .build();
        try {
            return Optional.of(request.apply(signed));
        } catch (AwsServiceException e) {
            S3Error error = S3Error.of(e);
            if (mayBeMissing && error.isMissingObject()) {
                return Optional.empty();
            }
            boolean renewable = error.rejectsCredentials() && credentials.discard();
            String message = failed(action) + error.describe(credentials.setting());
            throw renewable || error.isTemporary() ? new IOException(message) : new Refused(message);
        } catch (RuntimeException e) {
            // The SDK wraps the transport's exception.
            Optional<Throwable> cause = Throwables.getCausalChain(e).stream()
                    .filter(IOException.class::isInstance)
                    .findFirst();
            String message = failed(action)
                    + cause.map(Throwable::getMessage)
                            .orElse("the response is cut short, or the server did not respond like an S3 server;"
                                    + " check backup.s3-endpoint and backup.s3-url-style");
            throw cause.orElse(e) instanceof Refused ? new Refused(message) : new IOException(message, e);
        }
    }

    private String failed(String action) {
        return "cannot " + action + " " + bucketUrl + ": ";
    }
}
