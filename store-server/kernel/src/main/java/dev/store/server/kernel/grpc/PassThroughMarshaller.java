package dev.store.server.kernel.grpc;

import io.grpc.MethodDescriptor;
import java.io.InputStream;

/** A marshaller that leaves messages as raw bytes, so that parsing and serializing happen inside the interceptors. */
public final class PassThroughMarshaller implements MethodDescriptor.Marshaller<InputStream> {
    @Override
    public InputStream stream(InputStream value) {
        return value;
    }

    @Override
    public InputStream parse(InputStream stream) {
        return stream;
    }
}
