package dev.store.server.backup;

import dev.store.api.text.PrintableText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;

/** The point to which a restore returns: a revision, a time, or the end of the backup. A bound that is not given is infinite. */
public record Moment(long revision, long timeMs) {

    private static final long NONE = Long.MAX_VALUE;

    static final Moment LATEST = new Moment(NONE, NONE);

    /** Parses the value of {@code --at}. */
    public static Moment parse(String text) {
        return parse("--at", text);
    }

    static Moment parse(String flag, String text) {
        String value = text.strip();
        if (value.equals("latest")) {
            return LATEST;
        }
        if (value.matches("\\d{1,18}")) {
            return ofRevision(Long.parseLong(value));
        }
        try {
            // Also accepts the forms that date(1), git and databases print.
            String iso = value.replaceFirst("^(.{10}) ", "$1T")
                    .replaceFirst(" ?UTC$", "Z")
                    .replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2");
            return new Moment(NONE, OffsetDateTime.parse(iso).toInstant().toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            boolean local = value.matches("\\d{4}-\\d\\d-\\d\\d([T ][\\d:.]+)?");
            throw new IllegalArgumentException(
                    flag + ": " + PrintableText.of(value) + (local ? " has no time zone" : "")
                            + " (expected: a time such as 2026-05-04T09:30:00Z or 2026-05-04T11:30:00+02:00, a revision, or latest)",
                    e);
        }
    }

    static Moment ofRevision(long revision) {
        return new Moment(revision, NONE);
    }

    boolean isLatest() {
        return revision == NONE && timeMs == NONE;
    }

    boolean isTime() {
        return timeMs != NONE;
    }

    boolean isIn(Window window) {
        return isTime()
                ? !window.marks().isEmpty() && window.firstTimeMs() <= timeMs && timeMs <= window.lastTimeMs()
                : window.oldest().revision() <= revision && revision <= window.lastRevision();
    }

    /** Whether this lies in the past of a history's parent. A branch and its parent can use the same revisions for other writes. */
    boolean isBefore(Coverage history) {
        return isTime()
                ? timeMs < history.beganMs()
                : Histories.branch(history.history()) == 1
                        && !isLatest()
                        && history.timeline().trusted().stream().allMatch(mark -> revision < mark.revision());
    }

    String describe() {
        if (isLatest()) {
            return "latest";
        }
        return revision == NONE ? Instant.ofEpochMilli(timeMs).toString() : "revision " + revision;
    }
}
