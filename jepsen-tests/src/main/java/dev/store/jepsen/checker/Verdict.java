package dev.store.jepsen.checker;

import java.util.List;

/**
 * The result of one checker for a history. Only {@link Status#VALID} is a pass: a checker that timed out proves
 * nothing.
 *
 * @param checker the name of the checker
 * @param status the result
 * @param problems descriptions of the violations, in the order in which they were found
 * @param coverage how much of the history the checker could check, or an empty string if it does not say
 */
public record Verdict(String checker, Status status, List<String> problems, String coverage) {
    private static final int SHOWN = 10;

    public Verdict {
        problems = List.copyOf(problems);
    }

    /** Creates a verdict that does not state its coverage. */
    public Verdict(String checker, Status status, List<String> problems) {
        this(checker, status, problems, "");
    }

    /** The possible results of a check. */
    public enum Status {
        /** The guarantee held. */
        VALID,
        /** The guarantee was violated. */
        INVALID,
        /** The checker timed out, or lacked the data to decide. */
        UNKNOWN
    }

    static Verdict of(String checker, List<String> problems) {
        return new Verdict(checker, problems.isEmpty() ? Status.VALID : Status.INVALID, problems);
    }

    /** Whether the guarantee was shown to hold. */
    public boolean valid() {
        return status == Status.VALID;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(checker).append(": ").append(status);
        if (!coverage.isEmpty()) {
            text.append(" (").append(coverage).append(')');
        }
        problems.stream().limit(SHOWN).forEach(problem -> text.append("\n  ").append(problem));
        if (problems.size() > SHOWN) {
            text.append("\n  and ").append(problems.size() - SHOWN).append(" more");
        }
        return text.toString();
    }
}
