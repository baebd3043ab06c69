package dev.store.cli.migration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.cli.command.Input;
import dev.store.cli.error.ExitCode;
import dev.store.cli.migration.Tally.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One comparison of Nacos with Store, and the writes that follow from it. An entry is a <em>copy</em> if its newest version has a
 * {@link NacosStamp}. Only copies are replaced or deleted, so applications that have already moved can write to the same namespace.
 */
final class NacosPlan {
    private static final int NAMED_ENTRIES = 20;

    final Tally tally = new Tally();
    final Map<ConfigKey, NacosEntry> source;
    final List<ConfigEntry> copies;
    final List<NacosEntry> writes = new ArrayList<>();
    final List<ConfigEntry> deletions = new ArrayList<>();

    /** Why Store would refuse the writes, other than for an entry's content; null if it would not. */
    @Nullable
    StoreException refusal;

    private final ConfigCopy store;
    private final boolean contentOnly;
    private final List<NacosApi.Name> malformed = new ArrayList<>();
    private final List<NacosApi.Name> adopted = new ArrayList<>();
    private final List<NacosApi.Name> secrets = new ArrayList<>();

    /** Reads both sides. */
    NacosPlan(NacosSource nacos, ConfigCopy store, boolean contentOnly, LongConsumer progress) {
        this.store = store;
        this.contentOnly = contentOnly;
        store.load();
        List<ConfigEntry> existing = store.entries();
        this.copies =
                existing.stream().filter(entry -> NacosStamp.of(entry) != null).toList();
        this.source = nacos.scan(copies.stream().map(ConfigCopy::name).toList(), store.clusterId(), progress);
        source.values().forEach(this::compare);
        for (ConfigEntry entry : existing) {
            if (source.containsKey(entry.getKey())) {
                continue;
            }
            boolean isCopy = NacosStamp.of(entry) != null;
            add(isCopy ? Finding.EXTRA : Finding.LOCAL, ConfigCopy.name(entry), "");
            if (isCopy) {
                deletions.add(entry);
            }
        }
    }

    private void compare(NacosEntry read) {
        if (!read.obstacle().isEmpty()) {
            add(Finding.OMITTED, read.name(), read.obstacle());
            return;
        }
        ConfigEntry stored = store.newest(read.draft().getKey());
        NacosStamp stamp = NacosStamp.of(stored);
        boolean sameContent = store.hasContent(read.draft());
        if (sameContent && (contentOnly || (isCurrent(read, stamp) && store.hasMetadata(read.draft())))) {
            count(read);
            return;
        }
        NacosEntry entry = read;
        StoreException refused = store.refusal(entry);
        if (refused != null && refused.code() == ErrorCode.CONTENT_MALFORMED) {
            malformed.add(read.name());
            entry = read.asText();
            refused = store.refusal(entry);
        }
        boolean same = sameContent && store.hasMetadata(entry.draft());
        boolean missing = stored.getVersion() == 0 || NacosStamp.isDeletion(stored);
        if (same) {
            count(entry);
            if (refused == null && !isCurrent(entry, stamp)) {
                writes.add(entry);
                if (stamp == null) {
                    adopted.add(entry.name());
                }
            }
        } else if (stamp == null && !missing) {
            add(Finding.CHANGED, entry.name(), change(stored, sameContent));
        } else if (refused != null && isAboutEntry(refused)) {
            add(Finding.OMITTED, entry.name(), Report.printable(Input.bytes(String.valueOf(refused.getMessage()))));
        } else {
            count(entry);
            add(missing ? Finding.MISSING : Finding.DIFFERENT, entry.name(), "");
            writes.add(entry);
            refusal = refusal == null ? refused : refusal;
        }
    }

    private static boolean isCurrent(NacosEntry entry, @Nullable NacosStamp stamp) {
        return stamp != null && entry.stamp().identifies(stamp);
    }

    private static String change(ConfigEntry stored, boolean sameContent) {
        if (stored.getDeleted()) {
            return "deleted";
        }
        return sameContent ? "another type, description, label or secrecy" : "other content";
    }

    private static boolean isAboutEntry(StoreException refusal) {
        int exitCode = ExitCode.of(refusal.code());
        return exitCode == ExitCode.USAGE
                || (exitCode == ExitCode.CONFLICT && refusal.code() != ErrorCode.QUOTA_EXCEEDED);
    }

    private void count(NacosEntry entry) {
        tally.entries++;
        tally.bytes += entry.draft().getContent().size();
        if (entry.draft().getSecret()) {
            secrets.add(entry.name());
        }
    }

    private void add(Finding finding, NacosApi.Name name, String reason) {
        tally.add(finding, Input.bytes(name.toString()), reason);
    }

    /** Sentences for the plan about the entries that get special treatment. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        note(notes, "Warning: malformed for their type, and therefore copied as text", malformed);
        note(notes, "Stored as secrets, which Nacos' clients get only with the setting nacos.serve-secrets", secrets);
        note(notes, "Already the same in Store, and from now on replaced or deleted like copies", adopted);
        return notes;
    }

    private static void note(List<String> notes, String text, List<NacosApi.Name> names) {
        if (!names.isEmpty()) {
            List<String> shown = names.stream()
                    .limit(NAMED_ENTRIES)
                    .map(name -> Report.printable(Input.bytes(name.toString())))
                    .toList();
            notes.add(text + ": " + String.join(", ", shown)
                    + (names.size() > shown.size() ? " and " + (names.size() - shown.size()) + " more." : "."));
        }
    }
}
