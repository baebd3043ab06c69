package dev.store.server.dns;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Encodes an entry of a node's metadata as a TXT record, as Consul does. */
final class NodeMetadata {
    private static final int MAX_STRING_BYTES = 255;

    private NodeMetadata() {}

    /** The record is {@code key=value} (RFC 1464), or the bare value if the key starts with {@code rfc1035-}. */
    static Record record(Name name, long ttl, String key, String value) {
        String text = key.toLowerCase(Locale.ROOT).startsWith("rfc1035-")
                ? value
                : key.replace("`", "``").replace("=", "`=") + "=" + value.replace("`", "``");
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        int offset = 0;
        do {
            int length = Math.min(MAX_STRING_BYTES, bytes.length - offset);
            data.write(length);
            data.write(bytes, offset, length);
            offset += length;
        } while (offset < bytes.length);
        return Record.newRecord(name, Type.TXT, DClass.IN, ttl, data.toByteArray());
    }
}
