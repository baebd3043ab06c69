package dev.store.bench.xds;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * An xDS {@code DiscoveryRequest} for endpoints (EDS). It is encoded by hand, because the benchmark cannot use the
 * server's classes.
 *
 * @param node the id of the client
 * @param version the version that the request acknowledges; like the nonce, it is empty in the first request
 */
record EndpointRequest(String node, String version, String nonce, Names names) {
    private static final String TYPE = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";
    private static final int VERSION = 1;
    private static final int NODE = 2;
    private static final int NAMES = 3;
    private static final int TYPE_URL = 4;
    private static final int NONCE = 5;
    private static final int RESOURCES = 2;
    private static final int NODE_ID = 1;
    private static final int NODE_SOFTWARE = 6;

    /** Resource names, encoded once for all requests of a client. */
    record Names(ByteString encoded) {
        static Names of(List<String> names) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            try {
                for (String name : names) {
                    out.writeString(NAMES, name);
                }
                out.flush();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new Names(ByteString.copyFrom(bytes.toByteArray()));
        }
    }

    /** The version, nonce, resource count and size of a {@code DiscoveryResponse}. */
    record Response(String version, String nonce, int resources, int bytes) {}

    static final MethodDescriptor<EndpointRequest, Response> METHOD =
            MethodDescriptor.<EndpointRequest, Response>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(
                            "envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources")
                    .setRequestMarshaller(new RequestMarshaller())
                    .setResponseMarshaller(new ResponseMarshaller())
                    .build();

    private byte[] encoded() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeString(VERSION, version);
            ByteArrayOutputStream self = new ByteArrayOutputStream();
            CodedOutputStream about = CodedOutputStream.newInstance(self);
            about.writeString(NODE_ID, node);
            about.writeString(NODE_SOFTWARE, "gRPC bench");
            about.flush();
            out.writeByteArray(NODE, self.toByteArray());
            out.writeRawBytes(names.encoded());
            out.writeString(TYPE_URL, TYPE);
            out.writeString(NONCE, nonce);
            out.flush();
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class RequestMarshaller implements MethodDescriptor.Marshaller<EndpointRequest> {
        @Override
        public InputStream stream(EndpointRequest request) {
            return new ByteArrayInputStream(request.encoded());
        }

        @Override
        public EndpointRequest parse(InputStream stream) {
            throw new UnsupportedOperationException("requests are only sent");
        }
    }

    private static final class ResponseMarshaller implements MethodDescriptor.Marshaller<Response> {
        @Override
        public InputStream stream(Response response) {
            throw new UnsupportedOperationException("responses are only parsed");
        }

        @Override
        public Response parse(InputStream stream) {
            try {
                int bytes = stream.available();
                CodedInputStream in = CodedInputStream.newInstance(stream);
                String version = "";
                String nonce = "";
                int resources = 0;
                for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                    switch (WireFormat.getTagFieldNumber(tag)) {
                        case VERSION -> version = in.readString();
                        case NONCE -> nonce = in.readString();
                        case RESOURCES -> {
                            resources++;
                            in.skipField(tag);
                        }
                        default -> in.skipField(tag);
                    }
                }
                return new Response(version, nonce, resources, bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
