package dev.store.server.service.configuration.review;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.service.configuration.publish.StoredRules;
import dev.store.server.service.configuration.request.ConfigPermissions;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the placeholders through which an entry that needs approval takes values from a group that does not. A writer of that
 * group can change the resolved content alone. One instance serves one request.
 */
final class PlaceholderWarnings {
    private static final int MAX_WARNINGS = 16;
    /** Bounds the work for one new rule. */
    private static final long MAX_SCANNED_BYTES = 64L << 20;

    /** An unescaped placeholder, as the resolver reads it: an odd number of dollar signs, and an entry name. */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("(?<!\\$)(?:\\$\\$)*+\\$\\{([\\w.@-]{1,128})/[\\w.@-]{1,128}[:}]");

    private final ConfigKeyspaceReader stored;
    private final StoredRules rules;
    private final Set<String> warnings = new LinkedHashSet<>();
    private long scannedBytes;

    PlaceholderWarnings(KeyspaceView view, String namespace) {
        this.stored = new ConfigKeyspaceReader(view);
        this.rules = new StoredRules(view, namespace);
    }

    /** The warnings about the content that a write releases. */
    List<String> about(RequestedWrite write) {
        for (ConfigKey key : write.targets()) {
            EntryName name = EntryName.of(rules.namespace(), key);
            if (rules.includes(name.group())) {
                ProposedVersion.of(stored, name, write).ifPresent(next -> scan(name, next));
            }
        }
        return List.copyOf(warnings);
    }

    /** The warnings about the readable entries of a group that gets a rule. */
    List<String> aboutGroup(String group, PermissionSet permissions) {
        if (group.isEmpty()) {
            return List.of();
        }
        stored.entries(rules.namespace(), group, null, (name, head) -> {
            if (!head.getDeleted()
                    && head.getNewestVersion() != 0
                    && permissions.allows(ConfigPermissions.readPermission(name))) {
                scan(name, stored.version(name, head.getNewestVersion()));
            }
            return warnings.size() < MAX_WARNINGS && scannedBytes < MAX_SCANNED_BYTES;
        });
        return List.copyOf(warnings);
    }

    private void scan(EntryName name, ConfigEntry version) {
        scannedBytes += version.getContent().size();
        Matcher placeholder = PLACEHOLDER.matcher(version.getContent().toStringUtf8());
        Set<String> seen = new HashSet<>(Set.of(name.group()));
        while (warnings.size() < MAX_WARNINGS && placeholder.find()) {
            String group = placeholder.group(1);
            if (seen.add(group) && !rules.includes(group)) {
                warnings.add(name + " has a placeholder into " + (version.getSecret() ? "a group" : "group " + group)
                        + ", which has no approval rule, so its value can change without approval");
            }
        }
    }
}
