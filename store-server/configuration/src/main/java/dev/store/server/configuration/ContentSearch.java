package dev.store.server.configuration;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.store.api.internal.WorkBudget;
import dev.store.api.text.RegexText;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigMatch;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.api.v1.ConfigSearchResponse;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A paginated search of the newest content. It stops at the first limit that it reaches, and returns a cursor. */
final class ContentSearch {
    private static final long MAX_BYTES = 64L << 20;
    private static final long MAX_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int LINE_CHARACTERS = 256;

    private final ConfigSearchRequest request;
    private final int limit;
    private final Predicate<String> matches;
    private final LongSupplier nanoClock;

    /** Validates the request. */
    ContentSearch(ConfigSearchRequest request, LongSupplier nanoClock) {
        this.request = request;
        this.nanoClock = nanoClock;
        ConfigRequests.groupFilter(request.getGroup());
        limit = ConfigRequests.page(request.getLimit(), dev.store.api.Limits.CONFIG_PAGE_ENTRIES);
        if (request.getPattern().isEmpty()) {
            throw ConfigRequests.invalid("pattern", "", "1 or more characters");
        }
        ConfigRequests.text("pattern", request.getPattern());
        if (request.getAfterLine() < 0 || (request.getAfterLine() > 0 && !request.hasAfter())) {
            throw ConfigRequests.invalid(
                    "after_line", String.valueOf(request.getAfterLine()), "0, or the last line of the previous page");
        }
        matches = predicate(request);
    }

    private static Predicate<String> predicate(ConfigSearchRequest request) {
        if (!request.getRegex()) {
            String wanted = request.getPattern();
            if (!request.getIgnoreCase()) {
                return line -> line.contains(wanted);
            }
            String lower = wanted.toLowerCase(Locale.ROOT);
            return line -> line.toLowerCase(Locale.ROOT).contains(lower);
        }
        try {
            Pattern pattern =
                    RegexText.compile(request.getPattern(), request.getIgnoreCase() ? Pattern.CASE_INSENSITIVE : 0);
            return line -> RegexText.find(pattern, line);
        } catch (PatternSyntaxException e) {
            throw ConfigRequests.invalid(
                    "pattern", request.getPattern(), "an RE2 regular expression: " + e.getDescription());
        }
    }

    ConfigSearchResponse run(ConfigKeyspaceReader stored, String namespace, Predicate<EntryName> readable) {
        EntryName after = request.hasAfter() ? ConfigRequests.entry(namespace, request.getAfter()) : null;
        if (after != null && !request.getGroup().isEmpty() && !after.group().equals(request.getGroup())) {
            // Permissions were checked for the searched group only.
            throw ConfigRequests.invalid("after", after.toString(), "an entry of group " + request.getGroup());
        }
        Progress progress = new Progress(stored);
        boolean room = after == null || request.getAfterLine() == 0 || !readable.test(after) || progress.resume(after);
        if (room) {
            stored.entries(
                    namespace,
                    request.getGroup(),
                    after,
                    (name, record) -> !readable.test(name) || progress.scan(name, record));
        }
        return progress.response.build();
    }

    private final class Progress {
        final ConfigSearchResponse.Builder response = ConfigSearchResponse.newBuilder();
        private final ConfigKeyspaceReader stored;
        private final long end = nanoClock.getAsLong() + MAX_NANOS;
        private long bytes;
        private @Nullable EntryName last;

        Progress(ConfigKeyspaceReader stored) {
            this.stored = stored;
        }

        /** Resumes the entry at which the previous page stopped. Returns false if this page fills up too. */
        boolean resume(EntryName name) {
            return stored.find(name)
                    .map(record -> scan(name, record, request.getAfterLine()))
                    .orElse(true);
        }

        boolean scan(EntryName name, ConfigRecord record) {
            boolean enough = response.getMatchesCount() >= limit
                    || bytes > MAX_BYTES
                    || (last != null && nanoClock.getAsLong() - end > 0);
            if (enough) {
                response.setMore(true);
                return false;
            }
            return scan(name, record, 0);
        }

        private boolean scan(EntryName name, ConfigRecord record, int afterLine) {
            List<ConfigMatch> found = new ArrayList<>();
            int next = 0;
            if (!record.getDeleted() && record.getNewestVersion() > 0) {
                ConfigEntry entry =
                        stored.findVersion(name, record.getNewestVersion()).orElse(null);
                next = entry == null || entry.getMasked()
                        ? 0
                        : WorkBudget.limit("searching " + name, WorkBudget.STEPS, () -> scan(entry, afterLine, found));
            }
            if (next > 0 && response.getMatchesCount() > 0) {
                // The next page starts with this entry.
                response.setMore(true);
                return false;
            }
            last = name;
            response.setLast(name.toKey()).addAllMatches(found);
            if (next > 0) {
                response.setMore(true).setLastLine(next - 1);
            }
            return next == 0;
        }

        /** Collects the matching lines. Returns the first matching line that did not fit into the page, or 0. */
        private int scan(ConfigEntry entry, int afterLine, List<ConfigMatch> found) {
            bytes += entry.getSizeBytes();
            WorkBudget.spend(entry.getSizeBytes());
            int number = 0;
            for (String line : entry.getContent().toStringUtf8().split("\n", -1)) {
                number++;
                if (number > afterLine && matches.test(line)) {
                    if (response.getMatchesCount() + found.size() == limit) {
                        return number;
                    }
                    found.add(ConfigMatch.newBuilder()
                            .setKey(entry.getKey())
                            .setVersion(entry.getVersion())
                            .setLine(number)
                            .setText(line.length() > LINE_CHARACTERS ? line.substring(0, LINE_CHARACTERS) : line)
                            .build());
                }
            }
            return 0;
        }
    }
}
