package dev.store.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Rejects arguments that are not valid UTF-8. The JVM decodes every invalid byte as U+FFFD, so two different keys would
 * otherwise become the same key.
 */
final class ArgumentEncodingCheck {
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private ArgumentEncodingCheck() {}

    /**
     * Returns an error message if an argument is not valid UTF-8, and null otherwise.
     *
     * @param rawCommandLine the file with the raw command line; if it is readable and contains a real U+FFFD, that character is
     *     accepted
     */
    static @Nullable String findError(String[] args, Path rawCommandLine) {
        for (int i = 0; i < args.length; i++) {
            int at = args[i].indexOf(REPLACEMENT_CHARACTER);
            if (at >= 0 && !containsReplacementCharacter(rawCommandLine)) {
                return "argument " + (i + 1) + ", character " + (at + 1)
                        + ": bytes that are not UTF-8 (expected: UTF-8 text; pass binary data in a file or"
                        + " on standard input, and a key with --escaped)";
            }
        }
        return null;
    }

    private static boolean containsReplacementCharacter(Path rawCommandLine) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(rawCommandLine));
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString().indexOf(REPLACEMENT_CHARACTER) >= 0;
        } catch (CharacterCodingException e) {
            return false;
        } catch (IOException e) {
            return false;
        }
    }
}
