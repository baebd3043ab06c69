package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Looks up the addresses of an endpoint's host. Thread-safe, and blocks.
 *
 * <p>The JVM caches addresses for 30 s and failures for 10 s, which is longer than a lease may last, and a library must not change
 * that setting. But the cache distinguishes upper from lower case, and DNS does not (RFC 4343). Each lookup after the first therefore
 * spells the name at random. Some hosts files also distinguish case, and another spelling would bypass their entry. So a name that
 * resolves is respelled only if another spelling has once given the same address.
 */
final class HostLookup {
    /** The system's resolver, behind the JVM's cache. */
    interface Resolver {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final String host;
    private final Resolver resolver;

    @GuardedBy("this")
    private boolean used;

    private volatile boolean ignoresCase;

    HostLookup(String host, Resolver resolver) {
        this.host = host;
        this.resolver = resolver;
    }

    /** The current addresses. */
    List<InetAddress> addresses() throws UnknownHostException {
        boolean first = isFirst();
        List<InetAddress> fresh = ignoresCase ? respelled() : List.of();
        if (!fresh.isEmpty()) {
            return fresh;
        }
        try {
            return List.of(resolver.addresses(host));
        } catch (UnknownHostException e) {
            fresh = first || ignoresCase ? List.of() : respelled();
            if (fresh.isEmpty()) {
                throw e;
            }
            return fresh;
        }
    }

    /** Finds out whether the resolver ignores case. Call it after a lookup, because it makes another one. */
    void compareSpellings(List<InetAddress> found) {
        if (!ignoresCase) {
            ignoresCase = !Collections.disjoint(found, respelled());
        }
    }

    private synchronized boolean isFirst() {
        boolean first = !used;
        used = true;
        return first;
    }

    /** The addresses of another spelling; empty if there are none. */
    private List<InetAddress> respelled() {
        if (host.indexOf(':') >= 0 || host.chars().noneMatch(Character::isLetter)) {
            return List.of(); // An address.
        }
        char[] letters = host.toCharArray();
        for (int tries = 0; tries < 64 && host.equals(new String(letters)); tries++) {
            for (int i = 0; i < letters.length; i++) {
                letters[i] = ThreadLocalRandom.current().nextBoolean()
                        ? Character.toUpperCase(letters[i])
                        : Character.toLowerCase(letters[i]);
            }
        }
        try {
            return List.of(resolver.addresses(new String(letters)));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
