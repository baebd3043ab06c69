package dev.store.server.authorization;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Lists all methods of a gRPC port through server reflection, so that no method can be missed. */
final class ServedMethods {
    private final Channel channel;
    private final Map<String, FileDescriptor> files = new HashMap<>();

    private ServedMethods(Channel channel) {
        this.channel = channel;
    }

    /** The methods of a port, with dynamic messages. */
    static List<MethodDescriptor<DynamicMessage, DynamicMessage>> of(Channel channel) throws Exception {
        return new ServedMethods(channel).all();
    }

    /** The request type of a method. */
    static Descriptors.Descriptor request(MethodDescriptor<DynamicMessage, DynamicMessage> method) {
        PrototypeMarshaller<DynamicMessage> requests =
                (PrototypeMarshaller<DynamicMessage>) method.getRequestMarshaller();
        return Objects.requireNonNull(requests.getMessagePrototype()).getDescriptorForType();
    }

    private List<MethodDescriptor<DynamicMessage, DynamicMessage>> all() throws Exception {
        List<MethodDescriptor<DynamicMessage, DynamicMessage>> methods = new ArrayList<>();
        for (var service : send(ServerReflectionRequest.newBuilder().setListServices("*"))
                .getListServicesResponse()
                .getServiceList()) {
            for (Descriptors.MethodDescriptor method :
                    described(service.getName()).getMethods()) {
                methods.add(callable(service.getName(), method));
            }
        }
        return methods;
    }

    private Descriptors.ServiceDescriptor described(String service) throws Exception {
        Map<String, FileDescriptorProto> found = new HashMap<>();
        for (ByteString file : send(ServerReflectionRequest.newBuilder().setFileContainingSymbol(service))
                .getFileDescriptorResponse()
                .getFileDescriptorProtoList()) {
            FileDescriptorProto proto = parsed(file);
            found.put(proto.getName(), proto);
        }
        for (String name : found.keySet()) {
            for (Descriptors.ServiceDescriptor described : file(name, found).getServices()) {
                if (described.getFullName().equals(service)) {
                    return described;
                }
            }
        }
        throw new AssertionError("the port does not describe " + service);
    }

    private static FileDescriptorProto parsed(ByteString file) throws InvalidProtocolBufferException {
        return FileDescriptorProto.parseFrom(file);
    }

    private FileDescriptor file(String name, Map<String, FileDescriptorProto> found) throws Exception {
        FileDescriptor known = files.get(name);
        if (known == null) {
            FileDescriptorProto proto = Objects.requireNonNull(found.get(name), name);
            List<FileDescriptor> needed = new ArrayList<>();
            for (String dependency : proto.getDependencyList()) {
                needed.add(file(dependency, found));
            }
            known = FileDescriptor.buildFrom(proto, needed.toArray(FileDescriptor[]::new));
            files.put(name, known);
        }
        return known;
    }

    private static MethodDescriptor<DynamicMessage, DynamicMessage> callable(
            String service, Descriptors.MethodDescriptor method) {
        return MethodDescriptor.<DynamicMessage, DynamicMessage>newBuilder()
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, method.getName()))
                .setType(type(method))
                .setRequestMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getInputType())))
                .setResponseMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
                .build();
    }

    private static MethodDescriptor.MethodType type(Descriptors.MethodDescriptor method) {
        if (method.isClientStreaming()) {
            return MethodDescriptor.MethodType.BIDI_STREAMING;
        }
        return method.isServerStreaming()
                ? MethodDescriptor.MethodType.SERVER_STREAMING
                : MethodDescriptor.MethodType.UNARY;
    }

    private ServerReflectionResponse send(ServerReflectionRequest.Builder request) {
        CompletableFuture<ServerReflectionResponse> reply = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> stream = ServerReflectionGrpc.newStub(channel)
                .serverReflectionInfo(new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse response) {
                        reply.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        reply.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        reply.completeExceptionally(new AssertionError("no response"));
                    }
                });
        stream.onNext(request.build());
        stream.onCompleted();
        return reply.join();
    }
}
