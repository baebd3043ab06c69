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
                return WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_FIXED64
                        ? input.readFixed64()
                        : input.readInt64();
            }
            input.skipField(tag);
        }
        return 0;
    }

    /** The last occurrence of a nested message; empty if there is none. */
    static ByteString last(ByteString message, int field) throws IOException {
        ByteString[] last = {ByteString.EMPTY};
        forEach(message, field, nested -> last[0] = nested);
        return last[0];
    }

    /** Passes on each occurrence of a nested message, without copying it. */
    static void forEach(ByteString message, int field, Call.Receiver receiver) throws IOException {
        CodedInputStream input = message.newCodedInput();
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field) {
                int length = input.readRawVarint32();
                input.skipRawBytes(length);
                receiver.accept(message.substring(input.getTotalBytesRead() - length, input.getTotalBytesRead()));
            } else {
                input.skipField(tag);
            }
        }
    }
}
