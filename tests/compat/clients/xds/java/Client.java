import com.google.gson.Gson;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Calls xds:///SERVICE as instructed on standard input, one JSON object per line, and reports which instances responded. */
public final class Client {
    static final class Order {
        int calls;
        int at_once = 1;
        double seconds;
        String method = "Who";
        Map<String, String> headers = Map.of();
        double timeout = 20;
    }

    private static final MethodDescriptor.Marshaller<byte[]> RAW = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private static String call(ManagedChannel channel, Order order) {
        MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(RAW, RAW)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("test.Names/" + order.method)
                .build();
        Metadata headers = new Metadata();
        order.headers.forEach(
                (name, value) -> headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        try {
            return new String(ClientCalls.blockingUnaryCall(
                    io.grpc.ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter((long) (order.timeout * 1000), TimeUnit.MILLISECONDS),
                    new byte[0]));
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode().name();
        }
    }

    private static double now() {
        return System.currentTimeMillis() / 1e3;
    }

    public static void main(String[] args) throws Exception {
        ManagedChannel channel = Grpc.newChannelBuilder("xds:///" + args[0], InsecureChannelCredentials.create())
                .build();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Order order = new Gson().fromJson(line, Order.class);
            Map<String, Integer> answers = new ConcurrentHashMap<>();
            Map<String, Double> first = new HashMap<>();
            Map<String, Double> last = new HashMap<>();
            if (order.seconds > 0) {
                for (double end = now() + order.seconds; now() < end; Thread.sleep(2)) {
                    String answer = call(channel, order);
                    answers.merge(answer, 1, Integer::sum);
                    last.put(answer, now());
                    first.putIfAbsent(answer, last.get(answer));
                }
            } else {
                ExecutorService threads = Executors.newFixedThreadPool(order.at_once);
                for (int i = 0; i < order.calls; i++) {
                    threads.execute(() -> answers.merge(call(channel, order), 1, Integer::sum));
                }
                threads.shutdown();
                threads.awaitTermination(5, TimeUnit.MINUTES);
            }
            System.out.println(new Gson().toJson(Map.of("answers", answers, "first", first, "last", last)));
        }
        System.exit(0);
    }
}
