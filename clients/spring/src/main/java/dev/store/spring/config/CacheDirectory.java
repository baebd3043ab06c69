package dev.store.spring.config;

import dev.store.api.configuration.CachedEntries;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.ConfigVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;

/**
 * The on-disk configuration cache, in the directory that {@code store.config.cache} names. Each subscription has a
 * subdirectory, which the Java client maintains.
 *
 * <p>Earlier releases cached the entries as they are stored, and kept a copy of those with placeholders, with the values
 * inserted, in the subdirectory {@code resolved}. These files serve until a resolved subscription has replaced them.
 */
final class CacheDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(CacheDirectory.class);

    /** A placeholder of Store has a slash and follows an odd number of dollar signs. */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\$)(?:\\$\\$)*+\\$\\{[\\w.@-]*+/[\\w.@-]*+[:}]");

    private final Path root;
    private final String namespace;
    private final boolean withSecrets;

    /** Whether an earlier release has written the directory. It left nothing for a subscription that had no entries. */
    private final boolean fromEarlierRelease;

    /** @param withSecrets whether secret entries, and values from them, are written */
    CacheDirectory(Path root, String namespace, boolean withSecrets) {
        this.withSecrets = withSecrets;
        this.root = root;
        this.namespace = namespace;
        this.fromEarlierRelease = hasOnlyUnmarkedEntries(root);
    }

    /** The Java client of this release writes a file {@code .complete} beside the entries; earlier ones did not. */
    private static boolean hasOnlyUnmarkedEntries(Path root) {
        // Cached entries are SUBSCRIPTION/[.resolved/]NAMESPACE/GROUP/NAME.config.
        try (Stream<Path> walk = Files.walk(root, 5)) {
            List<String> files = walk.map(Path::toString).toList();
            return files.stream().anyMatch(file -> file.endsWith(".config"))
                    && files.stream().noneMatch(file -> file.endsWith(".complete"));
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }

    /** Makes a subscription use its subdirectory. */
    ConfigPlan attach(ConfigPlan plan, EntryResource resource) {
        return (withSecrets ? plan.cacheSecrets() : plan).cachedIn(of(resource));
    }

    private Path of(EntryResource resource) {
        // Earlier releases did not import TOML, and their directories must keep their names.
        List<String> entries = resource.entries().stream()
                .filter(entry -> !entry.endsWith(".toml"))
                .toList();
        return root.resolve(Integer.toHexString(entries.hashCode()));
    }

    /** Returns whether an earlier release has run with this directory and has found none of the resource's entries. */
    boolean wasEmptyInEarlierRelease(EntryResource resource) {
        return fromEarlierRelease && !Files.exists(of(resource));
    }

    /** Returns what an earlier release has saved for a resource, if that is complete. */
    Optional<List<EntryContent>> readEarlier(EntryResource resource) {
        return CachedEntries.read(of(resource), namespace, resource.entries()).flatMap(versions -> {
            List<EntryContent> contents = new ArrayList<>();
            for (ConfigVersion version : versions) {
                if (version.text().contains("$${")
                        || PLACEHOLDER.matcher(version.text()).find()) {
                    readResolvedCopy(version.name().toString()).ifPresent(contents::add);
                } else {
                    contents.add(EntryContent.of(version));
                }
            }
            return contents.size() == versions.size() ? Optional.of(contents) : Optional.empty();
        });
    }

    /** The file does not say whether it holds a secret, so it counts as one. */
    private Optional<EntryContent> readResolvedCopy(String entry) {
        try {
            String[] parts = Files.readString(resolvedCopy(entry)).split("\n", 3);
            // The name differs if the file system ignores case.
            return parts.length == 3 && parts[0].equals(entry)
                    ? Optional.of(new EntryContent(entry, ConfigFormat.valueOf(parts[1]), parts[2], true))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private Path resolvedCopy(String entry) {
        return root.resolve("resolved").resolve(namespace).resolve(entry);
    }

    /** Deletes what an earlier release has saved for a resource. It is outdated now, and may hold secrets. */
    void removeEarlier(EntryResource resource) {
        try {
            if (FileSystemUtils.deleteRecursively(of(resource).resolve(namespace))) {
                for (String entry : resource.entries()) {
                    Files.deleteIfExists(resolvedCopy(entry));
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot delete outdated files in store.config.cache: {}", e.toString());
        }
    }
}
