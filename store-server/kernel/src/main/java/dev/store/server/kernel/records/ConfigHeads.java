package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.DeletedConfigRecord;

/** Interprets the head records of configuration entries, for the code outside the configuration service that meets them. */
public final class ConfigHeads {
    private ConfigHeads() {}

    /** Whether any client can get the entry: it has a canary version, or a newest version that is not a deletion. */
    public static boolean isLive(ConfigRecord head) {
        return head.getGrayVersion() != 0 || (head.getNewestVersion() != 0 && !head.getDeleted());
    }

    public static ConfigRecord parse(ByteString value) {
        return parse(ConfigRecord.parser(), value);
    }

    /** Only members write records, so a record that cannot be parsed is a bug. */
    public static <T> T parse(Parser<T> parser, ByteString value) {
        try {
            return parser.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a record of a configuration entry cannot be parsed", e);
        }
    }

    public static DeletedConfigRecord parseArchived(ByteString value) {
        return parse(DeletedConfigRecord.parser(), value);
    }
}
