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
final class TypedArguments {
    private static final char REPLACED = '\uFFFD';

    private TypedArguments() {}

    /**
     * Returns an error message if an argument is not valid UTF-8, and null otherwise.
     *
     * @param typed the file with the raw command line; if it is readable and contains a real U+FFFD, that character is
     *     accepted
     */
    static @Nullable String trouble(String[] args, Path typed) {
        for (int i = 0; i < args.length; i++) {
            int at = args[i].indexOf(REPLACED);
            if (at >= 0 && !isText(typed)) {
                return "argument " + (i + 1) + ", character " + (at + 1)
                        + ": bytes that are not UTF-8 (expected: UTF-8 text; pass binary data in a file or"
                        + " on standard input)";
            }
        }
        return null;
    }

    private static boolean isText(Path typed) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(typed));
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString().indexOf(REPLACED) >= 0;
        } catch (CharacterCodingException e) {
            return false;
        } catch (IOException e) {
            return false;
        }
    }
}
