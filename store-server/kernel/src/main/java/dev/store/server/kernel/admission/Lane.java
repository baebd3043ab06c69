package dev.store.server.kernel.admission;

import com.google.common.primitives.Bytes;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The kind of a connection to the client port, which its first bytes announce. With TLS, the caller offers an additional ALPN protocol that
 * no server selects. In plain text, it sets an unusual HTTP/2 window. Older versions ignore both.
 *
 * <p>The announcement decides only where a connection waits. It grants no permission.
 */
public enum Lane {
    /** A client, or a member of an older version. */
    CLIENT(0),
    /** A member that forwards its clients' reads and writes. */
    FORWARDING(7401),
    /** A member's other calls: keepalives, health reports, elections and administration. */
    CONTROL(7402),
    /** A one-shot command of the command line, so that an operator reaches a member that is full. */
    OPERATOR(7403);

    private static final AttributeKey<Lane> KEY = AttributeKey.valueOf("store-lane");

    /** The first byte of a TLS handshake record (RFC 8446, 5.1). */
    private static final byte TLS_HANDSHAKE = 22;

    /** SETTINGS_INITIAL_WINDOW_SIZE (RFC 9113, 6.5.2). */
    private static final short WINDOW_SETTING = 4;

    /** The HTTP/2 preface and a settings frame fit in here. */
    private static final int PREFACE_BYTES = 69;

    private final int windowBytes;

    Lane(int mark) {
        this.windowBytes = (4 << 20) + mark;
    }

    /** The flow control window that announces this lane. */
    public int windowBytes() {
        return windowBytes;
    }

    /** The ALPN protocol that announces this lane. */
    public String protocol() {
        return "store-" + name().toLowerCase(Locale.ROOT);
    }

    /** Records that a connection is in this lane. */
    public void mark(Channel connection) {
        connection.attr(KEY).set(this);
    }

    /** The lane of a connection. */
    public static Lane of(Channel connection) {
        return connection.hasAttr(KEY) ? connection.attr(KEY).get() : CLIENT;
    }

    /** The lane that the first bytes of a connection announce. */
    public static Lane of(byte[] first) {
        return Stream.of(CONTROL, FORWARDING, OPERATOR)
                .filter(lane -> lane.isAnnouncedBy(first))
                .findFirst()
                .orElse(CLIENT);
    }

    /** Whether the first bytes of a connection start a TLS handshake. */
    public static boolean isTls(byte[] first) {
        return first.length > 0 && first[0] == TLS_HANDSHAKE;
    }

    private boolean isAnnouncedBy(byte[] first) {
        if (isTls(first)) {
            // The list of protocols, each after its length. A host name cannot contain this.
            String offered = "\2h2" + (char) protocol().length() + protocol();
            return Bytes.indexOf(first, offered.getBytes(StandardCharsets.US_ASCII)) >= 0;
        }
        byte[] setting = ByteBuffer.allocate(6)
                .putShort(WINDOW_SETTING)
                .putInt(windowBytes)
                .array();
        return Bytes.indexOf(Arrays.copyOf(first, PREFACE_BYTES), setting) >= 0;
    }
}
