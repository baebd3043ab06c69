package dev.store.server.etcd.json;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The routes of the etcd JSON gateway, for tests in other packages. */
public final class GatewayPaths {
    private GatewayPaths() {}

    /** The request type of each path below {@code /v3}. */
    public static Map<String, Descriptor> all() {
        Map<String, Descriptor> paths = new TreeMap<>();
        EtcdPaths.METHODS.forEach((path, method) -> {
            Message request = ((PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype();
            paths.put(path, Objects.requireNonNull(request).getDescriptorForType());
        });
        return paths;
    }
}
