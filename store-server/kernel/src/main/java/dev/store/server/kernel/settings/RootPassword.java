package dev.store.server.kernel.settings;

import dev.store.api.Limits;
import dev.store.api.text.FileText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The password in {@code access.root-password-file}. */
public record RootPassword(String text) {
    static final String EXPECTED = "a file with one line of " + Limits.PASSWORD_BYTES_MIN + " to "
            + Limits.PASSWORD_BYTES_MAX + " bytes of UTF-8";

    /** Reads the file without its byte order mark and its final line break. */
    static RootPassword read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String content = FileText.decodeSecret(in.readNBytes(4 * Limits.PASSWORD_BYTES_MAX));
            return new RootPassword(content.replaceFirst("\\r?\\n\\z", ""));
        }
    }

    boolean isValid() {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        return bytes >= Limits.PASSWORD_BYTES_MIN
                && bytes <= Limits.PASSWORD_BYTES_MAX
                && text.chars().noneMatch(Character::isISOControl);
    }

    @Override
    public String toString() {
        return "(hidden)";
    }
}
