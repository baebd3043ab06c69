package dev.store.server.configuration.content.format;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.Change;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.DeltaType;
import com.github.difflib.patch.Patch;
import dev.store.api.internal.WorkBudget;
import java.util.Arrays;
import java.util.List;

/**
 * A line-by-line diff of two contents.
 *
 * @param unified the diff in unified format; empty if the contents are equal
 * @param added the number of added lines
 * @param removed the number of removed lines
 */
public record LineDiff(String unified, int added, int removed) {
    private static final String NO_END = "\\ No newline at end of file";
    /** Contents with more lines in total are not compared, which bounds the memory of a diff. */
    private static final int MAX_LINES = 20_000;

    private static final String NOT_COMPARED = "\n@@ more than " + MAX_LINES + " lines, not compared @@\n";

    private static final long COMPARISON_STEPS = 8;

    public static LineDiff of(String fromName, String from, String toName, String to, int context) {
        if (from.equals(to)) {
            return new LineDiff("", 0, 0);
        }
        List<String> before = lines(from);
        List<String> after = lines(to);
        if (before.size() + after.size() > MAX_LINES) {
            return new LineDiff("--- " + fromName + "\n+++ " + toName + NOT_COMPARED, after.size(), before.size());
        }
        Patch<String> patch = WorkBudget.attempt(
                        WorkBudget.SHORT_STEPS, () -> DiffUtils.diff(before, after, LineDiff::isSame))
                .orElseGet(() -> oneChange(before, after));
        int added = 0;
        int removed = 0;
        for (AbstractDelta<String> delta : patch.getDeltas()) {
            added += delta.getTarget().size();
            removed += delta.getSource().size();
        }
        List<String> unified = UnifiedDiffUtils.generateUnifiedDiff(fromName, toName, before, patch, context);
        return new LineDiff(String.join("\n", unified) + "\n", added, removed);
    }

    private static boolean isSame(String one, String other) {
        WorkBudget.spend(COMPARISON_STEPS + Math.min(one.length(), other.length()) / 32);
        return one.equals(other);
    }

    /** Replaces everything between the first and the last difference. It is correct, but longer than necessary. */
    private static Patch<String> oneChange(List<String> before, List<String> after) {
        int common = Math.min(before.size(), after.size());
        int head = 0;
        while (head < common && before.get(head).equals(after.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < common
                && before.reversed().get(tail).equals(after.reversed().get(tail))) {
            tail++;
        }
        Change change = new Change(DeltaType.CHANGE, head, before.size() - tail, head, after.size() - tail);
        return Patch.generate(before, after, List.of(change));
    }

    /** False if the contents have too many lines, so that {@link #unified} only says so. */
    public boolean isCompared() {
        return !unified.endsWith(NOT_COMPARED);
    }

    private static List<String> lines(String text) {
        if (text.isEmpty()) {
            return List.of();
        }
        if (text.endsWith("\n")) {
            return Arrays.asList(text.substring(0, text.length() - 1).split("\n", -1));
        }
        // Like diff(1), mark a missing final line feed. The marker is part of the last line, so it does not count as
        // one.
        String[] lines = text.split("\n", -1);
        lines[lines.length - 1] += "\n" + NO_END;
        return Arrays.asList(lines);
    }
}
