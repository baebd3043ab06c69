package dev.store.server.kernel.settings.parsing;

import dev.store.api.internal.EditDistance;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Pattern;

/** Suggests the closest known name for a misspelled one. */
public final class Suggestion {
    private static final Pattern SWITCH = Pattern.compile("adapters[._]|[._]enabled$");

    private Suggestion() {}

    /** Returns a "did you mean" clause with the closest candidate, or an empty string if none is close. */
    public static String forName(String unknown, Collection<String> candidates) {
        String wanted = unknown.toLowerCase(Locale.ROOT);
        return candidates.stream()
                .filter(candidate -> score(wanted, candidate) <= Math.max(2, wanted.length() / 3))
                .min(Comparator.comparingInt(candidate -> score(wanted, candidate)))
                .map(candidate -> "; did you mean " + candidate + "?")
                .orElse("");
    }

    private static int score(String wanted, String candidate) {
        String plain = candidate.toLowerCase(Locale.ROOT);
        if (switchedPart(wanted).equals(switchedPart(plain))) {
            return 0;
        }
        String lastPart = plain.substring(plain.lastIndexOf('.') + 1);
        // A missing section, as in "names" for "node.name", counts as one edit.
        return Math.min(EditDistance.between(wanted, plain), 1 + EditDistance.between(wanted, lastPart));
    }

    /** Switches have two spellings, as in "adapters.etcd" and "console.enabled". Returns "etcd" or "console". */
    private static String switchedPart(String name) {
        return SWITCH.matcher(name).replaceAll("");
    }
}
