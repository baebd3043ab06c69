package dev.store.cli.layouts;

import com.google.protobuf.ByteString;
import dev.store.api.text.FileText;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a file, from which its content is converted to UTF-8. The encoding is never guessed, because almost any bytes
 * are valid in several encodings.
 *
 * @param stated null for UTF-8, or UTF-16 with a byte-order mark
 * @param remedy what the user can do about a file with another encoding
 */
public record FileEncoding(@Nullable Charset stated, String remedy) {
    /** For manifests, schemas and other metadata. */
    public static final FileEncoding UNICODE = new FileEncoding(null, "save the file as UTF-8");

    /**
     * Looks up an encoding.
     *
     * @param source the option or the field that has the name
     */
    public static Charset charset(String source, String name) {
        try {
            return Charset.forName(name);
        } catch (IllegalArgumentException _) {
            throw FileTree.invalid(
                    source,
                    "\"" + name + "\" (expected: an encoding such as ISO-8859-1, windows-1252, GBK or UTF-16LE)");
        }
    }

    /** Returns this encoding, unless a manifest states another one for the file. */
    public FileEncoding overriddenBy(@Nullable Charset declared) {
        return declared == null ? this : new FileEncoding(declared, "correct its encoding in the manifest");
    }

    /** Like git, takes a file with a NUL for binary, unless its encoding has that byte in ordinary text. */
    public boolean isBinary(ByteString bytes) {
        return !charset(bytes).name().matches(".*UTF-(16|32).*")
                && bytes.toString(StandardCharsets.ISO_8859_1).indexOf(0) >= 0;
    }

    /** Converts the content of a file. UTF-8 keeps its bytes. An error shows none of them, because the file may be a secret. */
    public ByteString toUtf8(String path, ByteString bytes, int maxBytes) {
        ByteString text = bytes.size() > maxBytes ? bytes : decode(path, bytes);
        if (text.size() > maxBytes) {
            throw FileTree.invalid(path, "too large (expected: at most " + maxBytes + " bytes)");
        }
        return text;
    }

    private ByteString decode(String path, ByteString bytes) {
        CharsetDecoder decoder = charset(bytes).newDecoder();
        CharBuffer text = CharBuffer.allocate((int) Math.ceil(decoder.maxCharsPerByte()) * bytes.size());
        boolean failed =
                decoder.decode(bytes.asReadOnlyByteBuffer(), text, true).isError();
        text.flip();
        if (failed) {
            long line = 1 + text.chars().filter(c -> c == '\n').count();
            throw FileTree.invalid(path, "line " + line + " is not valid " + decoder.charset() + "; " + remedy);
        }
        return ByteString.copyFromUtf8(text.toString());
    }

    private Charset charset(ByteString bytes) {
        if (stated != null) {
            return stated;
        }
        return FileText.isUtf16(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }
}
