package dev.store.jepsen.checker;

import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a majority of the voters had synced each write when it was acknowledged. A write that breaks this rule is lost
 * only if the right nodes also lose power at that moment; this checker finds it without that coincidence.
 */
public final class MajoritySyncChecker {
    /** The field of an acknowledged write that lists the nodes that had synced it. */
    public static final String SYNCED_ON = "synced-on";

    /** The field with the number of voters. */
    public static final String VOTERS = "voters";

    private MajoritySyncChecker() {}

    /** Checks a history. Returns empty if no operation has recorded syncs. */
    public static Optional<Verdict> check(List<Operation> calls) {
        boolean recorded = false;
        List<String> problems = new ArrayList<>();
        for (Operation call : calls) {
            if (call.fields().get(SYNCED_ON) instanceof List<?> synced) {
                recorded = true;
                if (2L * synced.size() <= call.number(VOTERS)) {
                    problems.add("acknowledged while synced on " + synced.size() + " of " + call.number(VOTERS)
                            + " voters: " + call);
                }
            }
        }
        return recorded ? Optional.of(Verdict.of("majority-sync", problems)) : Optional.empty();
    }
}
