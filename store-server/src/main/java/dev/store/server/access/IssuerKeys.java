package dev.store.server.access;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an issuer, read from a file or from where it publishes them: now and then, and when a token names a key that is
 * not among them. Keys that were read once stay until others can be read.
 */
final class IssuerKeys implements JWKSource<SecurityContext> {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final Pattern URL = Pattern.compile("(?i)https?://.*");
    private static final int TIMEOUT_MS = 5_000;
    private static final int MOST_BYTES = 512 * 1024;
    private static final long EVERY_NANOS = Duration.ofMinutes(5).toNanos();

    /** Whoever sends tokens of unknown keys has the issuer asked no more often than this. */
    private static final long LEAST_NANOS = Duration.ofSeconds(10).toNanos();

    private final String place;
    private final Executor executor;
    private final LongSupplier nanos;
    private final AtomicBoolean reading = new AtomicBoolean();

    private volatile @Nullable JWKSet keys;
    private volatile long readAtNanos;
    private final AtomicLong changes = new AtomicLong();

    /**
     * @param place file or URL
     * @param executor may block for seconds
     */
    IssuerKeys(String place, Executor executor, LongSupplier nanos) {
        this.place = place;
        this.executor = executor;
        this.nanos = nanos;
        this.readAtNanos = nanos.getAsLong() - EVERY_NANOS;
    }

    /** Has them read again if that was long ago. */
    void refresh() {
        readIfOlderThan(keys == null ? LEAST_NANOS : EVERY_NANOS);
    }

    /** Rises whenever other keys were read. */
    long changes() {
        return changes.get();
    }

    @Override
    public List<JWK> get(JWKSelector selector, @Nullable SecurityContext context) throws KeySourceException {
        JWKSet known = keys;
        List<JWK> found = known == null ? List.of() : selector.select(known);
        if (found.isEmpty() && readIfOlderThan(LEAST_NANOS)) {
            throw new StoreException(
                    ErrorCode.NOT_READY,
                    "the keys of the issuer are being read again, as the token names another one (expected: a moment; try"
                            + " again)");
        }
        return found;
    }

    private boolean readIfOlderThan(long ageNanos) {
        if (nanos.getAsLong() - readAtNanos < ageNanos) {
            return reading.get();
        }
        if (reading.compareAndSet(false, true)) {
            executor.execute(this::read);
        }
        return true;
    }

    private void read() {
        try {
            JWKSet all = JWKSet.parse(text());
            JWKSet usable = new JWKSet(all.getKeys().stream()
                            .filter(key -> key.toPublicJWK() != null)
                            .toList())
                    .toPublicJWKSet();
            if (usable.isEmpty()) {
                throw new IOException("no public key is in it");
            }
            if (keys == null) {
                LOG.info("keys of the issuer of tokens: {} from {}", usable.size(), place);
            }
            if (!usable.equals(keys)) {
                keys = usable;
                changes.incrementAndGet();
            }
        } catch (IOException | ParseException | RuntimeException e) {
            LOG.warn(
                    "keys of the issuer of tokens could not be read: access.jwt-keys={} cause={} (expected: a JWKS with"
                            + " public keys; tried again, {})",
                    place,
                    e.toString(),
                    keys == null ? "its tokens are refused" : "those that are known go on");
        } finally {
            readAtNanos = nanos.getAsLong();
            reading.set(false);
        }
    }

    private String text() throws IOException {
        if (URL.matcher(place).matches()) {
            return new Retriever().retrieveResource(URI.create(place).toURL()).getContent();
        }
        Path file = Path.of(place);
        if (Files.size(file) > MOST_BYTES) {
            throw new IOException(Files.size(file) + " bytes (expected: at most " + MOST_BYTES + ")");
        }
        return Files.readString(file);
    }

    /** Goes nowhere else than it was told to. */
    private static final class Retriever extends DefaultResourceRetriever {
        Retriever() {
            super(TIMEOUT_MS, TIMEOUT_MS, MOST_BYTES);
        }

        @Override
        protected HttpURLConnection openHTTPConnection(URL url) throws IOException {
            HttpURLConnection connection = super.openHTTPConnection(url);
            connection.setInstanceFollowRedirects(false);
            return connection;
        }
    }
}
