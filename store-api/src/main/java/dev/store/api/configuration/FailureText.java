package dev.store.api.configuration;

/** Shortens the reason for a rejected version to the one line that the rollout status shows. */
final class FailureText {
    private static final int MAX_CHARACTERS = 1_000;

    private FailureText() {}

    static String of(String reason) {
        String text = reason.replaceAll("[\\p{Cntrl}\\x80-\\x9f]", " ");
        return text.length() > MAX_CHARACTERS ? text.substring(0, MAX_CHARACTERS) : text;
    }
}
