package dev.store.server.keys.access;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cached public keys of one identity provider. They are reloaded in the background every five minutes, and when a token names an
 * unknown key. If a reload fails, the previous keys stay in use.
 */
final class IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final long RELOAD_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();

    /** Tokens with unknown keys cause a reload no more often than this. */
    private static final long MIN_RELOAD_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final String provider;
    private final KeyFetcher fetcher;
    private final Executor executor;
    private final LongSupplier nanos;
    private final AtomicBoolean reading = new AtomicBoolean();
    private final AtomicLong changes = new AtomicLong();

    private volatile @Nullable JWKSet keys;
    private volatile @Nullable String problem;
    private volatile long readAtNanos;

    /** @param executor runs the fetches, which may block for seconds */
    IssuerKeys(String provider, KeyFetcher fetcher, Executor executor, LongSupplier nanos) {
        this.provider = provider;
        this.fetcher = fetcher;
        this.executor = executor;
        this.nanos = nanos;
        this.readAtNanos = nanos.getAsLong() - RELOAD_INTERVAL_NANOS;
    }

    /** Starts a reload if one is due. */
    void refresh() {
        readIfOlderThan(keys == null || problem != null ? MIN_RELOAD_INTERVAL_NANOS : RELOAD_INTERVAL_NANOS);
    }

    /** Rises whenever the keys change. */
    long changes() {
        return changes.get();
    }

    /** Why the last reload failed, if it did. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /** The keys that match; fails with {@code NOT_READY} if there are none and a reload may bring some. */
    List<JWK> select(JWKSelector selector) {
        JWKSet known = keys;
        List<JWK> found = known == null ? List.of() : selector.select(known);
        if (found.isEmpty() && readIfOlderThan(MIN_RELOAD_INTERVAL_NANOS)) {
            throw new StoreException(
                    ErrorCode.NOT_READY,
                    "the token is signed with an unknown key, so the issuer's keys are being reloaded;"
                            + " try again in a moment");
        }
        if (known == null) {
            // The token may be valid, and another member may have the keys.
            throw new StoreException(
                    ErrorCode.NOT_READY,
                    "this member could not load the issuer's keys (expected: a reachable issuer; see \"store status\")");
        }
        return found;
    }

    /** Reloads the keys on the calling thread if none matches. Only for a token that came from the provider itself. */
    void loadIfMissing(JWKSelector selector) {
        JWKSet known = keys;
        if (known == null || selector.select(known).isEmpty()) {
            read();
        }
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

    private synchronized void read() {
        try {
            JWKSet usable = signingKeys(fetcher.fetch());
            if (!usable.equals(keys)) {
                LOG.info(
                        "loaded the keys of an identity provider: provider={} keys={} from={}",
                        provider,
                        usable.size(),
                        withoutPasswords(fetcher.location()));
                keys = usable;
                changes.incrementAndGet();
            }
            problem = null;
        } catch (IOException | ParseException | RuntimeException e) {
            String found = "the keys of identity provider " + provider + " cannot be loaded from "
                    + withoutPasswords(fetcher.location() + ": " + e).replaceAll("\\p{C}", " ")
                    + " (expected: a JWKS with public keys; "
                    + (keys == null ? "its tokens are refused" : "the previous keys stay in use")
                    + " until a retry succeeds)";
            if (!found.equals(problem)) {
                LOG.warn("{}", found);
            }
            problem = found;
        } finally {
            readAtNanos = nanos.getAsLong();
            reading.set(false);
        }
    }

    /** The public signing keys of a JWKS or a SPIFFE bundle, in which they have the use {@code jwt-svid}. */
    private static JWKSet signingKeys(String json) throws IOException, ParseException {
        Map<String, Object>[] entries = JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(json), "keys");
        List<Map<String, Object>> signing = new ArrayList<>();
        for (int i = 0; entries != null && i < entries.length; i++) {
            Map<String, Object> key = new HashMap<>(entries[i]);
            Object use = key.remove("use");
            if (use == null || use.equals("sig") || use.equals("jwt-svid")) {
                signing.add(key);
            }
        }
        JWKSet usable = JWKSet.parse(Map.<String, Object>of("keys", signing)).toPublicJWKSet();
        if (usable.isEmpty()) {
            throw new IOException("it contains no public signing key");
        }
        return usable;
    }

    /** Removes the user information and the query of URLs, because any caller can read a member's status. */
    private static String withoutPasswords(String text) {
        return text.replaceAll("(?<=://)[^/\\s]*@", "").replaceAll("(://[^?\\s]*)\\?\\S*[^:\\s]", "$1");
    }
}
