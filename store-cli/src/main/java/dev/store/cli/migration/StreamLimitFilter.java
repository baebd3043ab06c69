package dev.store.cli.migration;

import java.io.IOException;
import java.io.InputStream;

/**
 * The input of an HTTP/2 connection, with the server's SETTINGS_MAX_CONCURRENT_STREAMS lowered to a positive int. Many versions of
 * etcd send 2^32 - 1. gRPC's OkHttp transport reads that as -1, and then never starts a call.
 */
final class StreamLimitFilter extends InputStream {
    private static final int HEADER_BYTES = 9;
    private static final int LENGTH_BYTES = 3;
    private static final int SETTINGS = 4;
    private static final int SETTING_BYTES = 6;
    private static final int ID_BYTES = 2;
    private static final int MAX_CONCURRENT_STREAMS = 3;

    private final InputStream in;

    /** The number of bytes of the current frame that have passed, including its header. */
    private int position;

    private int payloadBytes;
    private int type;
    private int settingId;

    StreamLimitFilter(InputStream in) {
        this.in = in;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = in.read(buffer, offset, length);
        int next = offset;
        while (next < offset + count) {
            int passed = 1;
            if (position < HEADER_BYTES) {
                readHeader(Byte.toUnsignedInt(buffer[next]));
            } else if (type == SETTINGS) {
                buffer[next] = filterSetting(buffer[next]);
            } else {
                passed = Math.min(offset + count - next, HEADER_BYTES + payloadBytes - position);
            }
            next += passed;
            position += passed;
            if (position == HEADER_BYTES + payloadBytes) {
                position = 0;
                payloadBytes = 0;
            }
        }
        return count;
    }

    private void readHeader(int value) {
        if (position < LENGTH_BYTES) {
            payloadBytes = (payloadBytes << 8) | value;
        } else if (position == LENGTH_BYTES) {
            type = value;
        }
    }

    private byte filterSetting(byte value) {
        int index = (position - HEADER_BYTES) % SETTING_BYTES;
        if (index < ID_BYTES) {
            settingId = (index == 0 ? 0 : settingId << 8) | Byte.toUnsignedInt(value);
        }
        return index == ID_BYTES && settingId == MAX_CONCURRENT_STREAMS && value < 0 ? Byte.MAX_VALUE : value;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
