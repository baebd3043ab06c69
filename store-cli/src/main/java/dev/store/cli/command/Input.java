package dev.store.cli.command;

import com.google.protobuf.ByteString;
import dev.store.api.files.InputFiles;
import dev.store.api.text.FileText;
import dev.store.api.text.TokenText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Reads user input from arguments, files and standard input, with size limits. */
public final class Input {
    private static final int TOKEN_FILE_BYTES_MAX = 1024 * 1024;

    private Input() {}

    /** Encodes an argument as UTF-8. */
    public static ByteString bytes(String argument) {
        return ByteString.copyFromUtf8(argument);
    }

    /** Reads all of standard input. */
    public static ByteString standardInput(Context context, int bytesMax) throws IOException {
        return limited(context.in(), "standard input", bytesMax);
    }

    /** Reads a whole file. The path {@code -} means standard input. */
    public static ByteString file(Context context, String path, int bytesMax) throws IOException {
        if (path.equals("-")) {
            return standardInput(context, bytesMax);
        }
        try (InputStream in = new FileInputStream(path)) {
            return limited(in, path, bytesMax);
        } catch (FileNotFoundException e) {
            throw new LocalFailure("LOCAL_FAILURE", "cannot read " + e.getMessage(), "", ExitCode.FAILED);
        }
    }

    /** Reads a text file. An error gives the position of the invalid bytes. */
    public static String text(Context context, String path, int bytesMax) throws IOException {
        ByteString bytes = file(context, path, bytesMax);
        try {
            return FileText.decode(bytes);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException((path.equals("-") ? "standard input" : path) + ": " + e.getMessage(), e);
        }
    }

    /** Reads a token from a file or pipe. */
    public static String token(String path) {
        try {
            byte[] content = InputFiles.read(Path.of(path), TOKEN_FILE_BYTES_MAX);
            return TokenText.checked(new String(content, StandardCharsets.ISO_8859_1).strip(), path);
        } catch (IOException e) {
            throw new IllegalArgumentException("token: " + path + " cannot be read: " + e, e);
        }
    }

    private static ByteString limited(InputStream in, String source, int bytesMax) throws IOException {
        return ByteString.copyFrom(InputFiles.read(in, source, bytesMax));
    }
}
