package dev.store.api.text;

import com.google.protobuf.ByteString;
import dev.store.api.Internal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/** Decodes text files strictly as UTF-8. */
@Internal
public final class Utf8Text {
    private static final String MARK = "\uFEFF";

    private Utf8Text() {}

    /**
     * Returns the text, without a leading byte-order mark.
     *
     * @throws IllegalArgumentException with the line of the first invalid byte or NUL
     */
    public static String of(ByteString bytes) {
        ByteBuffer from = bytes.asReadOnlyByteBuffer();
        CharBuffer to = CharBuffer.allocate(bytes.size() + 1);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        CoderResult result = decoder.decode(from, to, true);
        String text = to.flip().toString();
        int nul = text.indexOf('\0');
        if (result.isError() || nul >= 0) {
            String before = nul >= 0 ? text.substring(0, nul) : text;
            long line = 1 + before.chars().filter(c -> c == '\n').count();
            String what = nul >= 0 ? "a NUL" : "byte 0x" + Integer.toHexString(bytes.byteAt(from.position()) & 0xff);
            throw new IllegalArgumentException(
                    "line " + line + ": " + what + " (expected: UTF-8; save it as that, or convert it with iconv)");
        }
        return text.startsWith(MARK) ? text.substring(1) : text;
    }
}
