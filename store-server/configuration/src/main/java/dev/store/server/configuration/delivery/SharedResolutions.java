package dev.store.server.configuration.delivery;

import dev.store.api.v1.ConfigEntry;
import dev.store.server.configuration.content.reference.Content;
import dev.store.server.configuration.content.reference.EntryResolver.Use;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.subscription.SharedMessages;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Scans and resolves a version once for the subscribers that need it at about the same time. The garbage collector may
 * drop the results at any time. Thread-safe.
 */
public final class SharedResolutions {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.@-]++/");

    /** Canary releases of the used entries split the subscribers of one version into a few groups. */
    private static final int MAX_VARIANTS = 4;

    private record Key(EntryName name, ConfigEntry entry) {}

    private record Target(Use use, long revision) {}

    /** @param literal whether resolving leaves the content as it is, which an escape does not */
    private record Scan(boolean literal, boolean mayRefer) {}

    private final SharedMessages<ConfigEntry, Scan> scans = new SharedMessages<>();
    private final SharedMessages<Key, ArrayDeque<Resolution>> results = new SharedMessages<>();
    private final SharedMessages<Target, Content> targets = new SharedMessages<>();

    /** The target of a placeholder, decrypted and parsed once for all entries that use it. It checks no permissions. */
    Content target(Use use, long revision, Supplier<Content> open) {
        return targets.get(new Target(use, revision), open);
    }

    /** Whether a version can be sent to a resolving subscriber as the view holds it. */
    boolean isLiteral(EntryVersion version) {
        return version.deleted()
                || (version.cached()
                        && !version.entry().getMasked()
                        && scan(version.entry()).literal());
    }

    /** Whether a version is secret or may have a placeholder, which can lead to a secret now or later. */
    boolean mayLeadToSecret(ConfigEntry entry) {
        return entry.getSecret() || scan(entry).mayRefer();
    }

    private Scan scan(ConfigEntry entry) {
        return scans.get(entry, () -> {
            String text = entry.getContent().toStringUtf8();
            boolean literal = !text.contains("${");
            return new Scan(literal, !literal && PLACEHOLDER.matcher(text).find());
        });
    }

    /** Resolves a version that the subscriber may read; null if it is no longer retained. */
    @Nullable
    Resolution resolve(ResolvingReader resolver, EntryName name, EntryVersion version) {
        ArrayDeque<Resolution> variants = results.get(new Key(name, version.entry()), () -> new ArrayDeque<>(1));
        synchronized (variants) {
            for (Resolution variant : variants) {
                if (resolver.wouldGet(variant)) {
                    return variant;
                }
            }
            ConfigEntry whole = version.cached() && !version.entry().getMasked()
                    ? version.entry()
                    : resolver.load(name, version.number());
            Resolution made = whole == null ? null : resolver.resolve(name, whole);
            if (made != null && !made.denied()) {
                if (variants.size() == MAX_VARIANTS) {
                    variants.removeLast();
                }
                variants.addFirst(made);
            }
            return made;
        }
    }
}
