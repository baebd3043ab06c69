package dev.store.cli.keys;

import dev.store.api.v1.LockGuard;
import dev.store.cli.command.FastNumbers;
import java.util.ArrayList;
import java.util.List;

/** Parses {@code --require-lock NAME:TOKEN} into fencing conditions. */
public final class RequiredLocks {
    private RequiredLocks() {}

    public static List<LockGuard> parse(List<String> options) {
        List<LockGuard> guards = new ArrayList<>();
        for (String option : options) {
            // A name may contain colons, but a token cannot.
            int colon = option.lastIndexOf(':');
            String token = option.substring(colon + 1);
            if (colon < 1 || !FastNumbers.isLong(token)) {
                throw new IllegalArgumentException(
                        "--require-lock: \"" + option + "\" (expected: NAME:TOKEN, as in jobs/nightly:42)");
            }
            guards.add(LockGuard.newBuilder()
                    .setName(option.substring(0, colon))
                    .setToken(Long.parseLong(token))
                    .build());
        }
        return guards;
    }
}
