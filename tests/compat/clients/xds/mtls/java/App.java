import com.google.gson.Gson;
import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.xds.XdsChannelCredentials;
import io.grpc.xds.XdsServerBuilder;
import io.grpc.xds.XdsServerCredentials;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** An application that Store configures by xDS. `App SERVICE NAME [PORT...]` serves on the ports, and calls as instructed. */
public final class App {
    private static final MethodDescriptor<Empty, StringValue> WHO = MethodDescriptor.<Empty, StringValue>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Names/Who")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
            .build();
    private static final Context.Key<String> HOW = Context.key("how");

    /** Records whether a call used TLS. */
    private static final class Noting implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            boolean encrypted = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null;
            return Contexts.interceptCall(
                    Context.current().withValue(HOW, encrypted ? "tls" : "plain"), call, headers, next);
        }
    }

    private static void serve(String name, int port) throws Exception {
        XdsServerBuilder.forPort(port, XdsServerCredentials.create(InsecureServerCredentials.create()))
                .intercept(new Noting())
                .addService(ServerServiceDefinition.builder("test.Names")
                        .addMethod(WHO, ServerCalls.asyncUnaryCall((request, answers) -> {
                            answers.onNext(StringValue.of(name + " " + HOW.get()));
                            answers.onCompleted();
                        }))
                        .build())
                .build()
                .start();
    }

    private static String call(ManagedChannel channel) {
        try {
            return ClientCalls.blockingUnaryCall(
                            channel,
                            WHO,
                            CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
                            Empty.getDefaultInstance())
                    .getValue();
        } catch (StatusRuntimeException e) {
            System.err.println(e);
            return e.getStatus().getCode().name();
        }
    }

    public static void main(String[] args) throws Exception {
        for (int i = 2; i < args.length; i++) {
            serve(args[1], Integer.parseInt(args[i]));
        }
        ManagedChannel channel = Grpc.newChannelBuilder(
                        "xds:///" + args[0], XdsChannelCredentials.create(InsecureChannelCredentials.create()))
                .build();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Path until =
                    Path.of(new Gson().fromJson(line, Map.class).get("until").toString());
            Map<String, Integer> answers = new TreeMap<>();
            do {
                answers.merge(call(channel), 1, Integer::sum);
                Thread.sleep(2);
            } while (!Files.exists(until));
            System.out.println(new Gson().toJson(answers));
        }
        System.exit(0);
    }
}
