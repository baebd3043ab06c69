package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A message of Nacos' gRPC protocol: the name of its type, and its JSON. */
public record NacosPayload(String type, ByteString json) {
    private static final int METADATA = 2;
    private static final int BODY = 3;
    private static final int METADATA_TYPE = 3;
    private static final int METADATA_HEADERS = 7;
    private static final int METADATA_CLIENT_IP = 8;
    private static final int BODY_VALUE = 2;

    /** The fields that the generator reads are within this distance of one end, before or after the list of instances. */
    private static final int END_BYTES = 1_024;

    public static NacosPayload of(String type, String json) {
        return new NacosPayload(type, ByteString.copyFromUtf8(json));
    }

    public static NacosPayload parse(ByteString message) throws IOException {
        return new NacosPayload(
                Fields.last(Fields.last(message, METADATA), METADATA_TYPE).toStringUtf8(),
                Fields.last(Fields.last(message, BODY), BODY_VALUE));
    }

    public UnknownFieldSet encode(String clientIp, @Nullable String token) {
        UnknownFieldSet.Builder metadata = UnknownFieldSet.newBuilder()
                .addField(METADATA_TYPE, field(type))
                .addField(METADATA_CLIENT_IP, field(clientIp));
        if (token != null) {
            metadata.addField(
                    METADATA_HEADERS,
                    field(UnknownFieldSet.newBuilder()
                            .addField(1, field("accessToken"))
                            .addField(2, field(token))));
        }
        return UnknownFieldSet.newBuilder()
                .addField(METADATA, field(metadata))
                .addField(BODY, field(UnknownFieldSet.newBuilder().addField(BODY_VALUE, field(json))))
                .build();
    }

    private static UnknownFieldSet.Field field(String text) {
        return field(ByteString.copyFromUtf8(text));
    }

    private static UnknownFieldSet.Field field(UnknownFieldSet.Builder message) {
        return field(message.build().toByteString());
    }

    private static UnknownFieldSet.Field field(ByteString bytes) {
        return UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes).build();
    }

    /** The JSON, without the middle of a long one. */
    public String ends() {
        return (json.size() <= 2 * END_BYTES
                        ? json
                        : json.substring(0, END_BYTES).concat(json.substring(json.size() - END_BYTES)))
                .toStringUtf8();
    }

    /** The value of a string field without escapes; empty if it is absent. */
    String text(String name) {
        String ends = ends();
        String key = "\"" + name + "\":\"";
        int start = ends.indexOf(key);
        return start < 0 ? "" : ends.substring(start + key.length(), ends.indexOf('"', start + key.length()));
    }
}
