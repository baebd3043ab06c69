package dev.store.api.text;

import com.google.protobuf.ByteString;
import dev.store.api.Internal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Turns the bytes of a file into text. Notepad, Excel and PowerShell write a byte order mark, and often UTF-16. */
@Internal
public final class FileText {
    private static final String MARK = "\uFEFF";
    private static final Set<ByteString> UTF_16_MARKS = Set.of(ByteString.fromHex("feff"), ByteString.fromHex("fffe"));

    private FileText() {}

    /**
     * Decodes UTF-8, or UTF-16 that starts with a byte order mark. The text has no mark.
     *
     * @throws IllegalArgumentException with the line of the first invalid byte or NUL
     */
    public static String decode(ByteString bytes) {
        ByteBuffer from = bytes.asReadOnlyByteBuffer();
        CharBuffer to = CharBuffer.allocate(bytes.size() + 1);
        Charset charset = isUtf16(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CoderResult result = charset.newDecoder().decode(from, to, true);
        String text = to.flip().toString();
        int nul = text.indexOf('\0');
        if (result.isError() || nul >= 0) {
            String before = nul >= 0 ? text.substring(0, nul) : text;
            long line = 1 + before.chars().filter(c -> c == '\n').count();
            String what = nul >= 0
                    ? "a NUL"
                    : isUtf16(bytes)
                            ? "damaged UTF-16"
                            : "byte 0x" + Integer.toHexString(bytes.byteAt(from.position()) & 0xff);
            throw new IllegalArgumentException(
                    "line " + line + ": " + what + " (expected: UTF-8; save it as that, or convert it with iconv)");
        }
        return withoutMark(text);
    }

    /** Like {@link #decode}, with an error that shows nothing of the content. */
    public static String decodeSecret(byte[] bytes) throws IOException {
        try {
            return decode(ByteString.copyFrom(bytes));
        } catch (IllegalArgumentException _) {
            throw new IOException("not text (expected: UTF-8)");
        }
    }

    public static boolean isUtf16(ByteString bytes) {
        return bytes.size() >= 2 && UTF_16_MARKS.contains(bytes.substring(0, 2));
    }

    /** For text that was stored with the bytes of its file. */
    public static String withoutMark(String text) {
        return text.startsWith(MARK) ? text.substring(1) : text;
    }
}
