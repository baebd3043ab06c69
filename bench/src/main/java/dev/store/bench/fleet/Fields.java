package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/** Reads single fields of a serialized message, so that the generator does not decode the instances that it receives. */
final class Fields {
    private Fields() {}

    /** The value of an integer or boolean field; 0 if it is absent. */
    static long number(ByteString message, int field) throws IOException {
        CodedInputStream input = message.newCodedInput();
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field) {
                return input.readInt64();
            }
            input.skipField(tag);
        }
        return 0;
    }

    /** The last occurrence of a nested message; empty if there is none. */
    static ByteString last(ByteString message, int field) throws IOException {
        CodedInputStream input = message.newCodedInput();
        int start = 0;
        int length = 0;
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field) {
                length = input.readRawVarint32();
                start = input.getTotalBytesRead();
                input.skipRawBytes(length);
            } else {
                input.skipField(tag);
            }
        }
        return message.substring(start, start + length);
    }
}
