package dev.store.compat.differential.zookeeper;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;

/**
 * A request without its xid.
 *
 * @param type the opcode, which may be one that ZooKeeper does not know
 * @param body the bytes after the header
 * @param text the description in a failure message
 */
record Request(int type, ByteString body, String text) {
    static Request of(Opcode opcode, String arguments, Record... records) {
        return new Request(opcode.code(), encode(records), (opcode + " " + arguments).strip());
    }

    static ByteString encode(Record... records) {
        ByteString.Output bytes = ByteString.newOutput();
        try {
            for (Record record : records) {
                record.serialize(BinaryOutputArchive.getArchive(bytes), "");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteString();
    }

    Opcode opcode() {
        return Opcode.of(type);
    }

    /** The same request with another body, such as a part of its own. */
    Request withBody(ByteString other) {
        return new Request(type, other, text + " with a body of " + other.size() + " bytes");
    }

    @Override
    public String toString() {
        return text;
    }
}
