package dev.store.server.authorization;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.SimpleResolver;

/** Calls to one member with a named token. gRPC messages are written in the protobuf text format. */
final class MemberClient {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final TestCluster.Node node;
    private final List<MethodDescriptor<DynamicMessage, DynamicMessage>> methods;

    MemberClient(TestCluster.Node node, List<MethodDescriptor<DynamicMessage, DynamicMessage>> methods) {
        this.node = node;
        this.methods = methods;
    }

    /** Calls a gRPC method, which must succeed. */
    String grpc(String token, String method, String request) {
        return grpc(token, method, request, "");
    }

    /**
     * Calls a gRPC method and returns the first response that contains some text. Fails if the call completes without
     * one.
     *
     * @param name a suffix of the method's full name
     */
    String grpc(String token, String name, String request, String expected) {
        var method = methods.stream()
                .filter(each -> each.getFullMethodName().endsWith(name))
                .findFirst()
                .orElseThrow();
        Metadata headers = new Metadata();
        headers.put(Authorizer.AUTHORIZATION, "Bearer " + TestAccessControl.secret(token));
        CompletableFuture<String> found = new CompletableFuture<>();
        var call = node.channel()
                .newCall(method, CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(30, TimeUnit.SECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    private String last = "no response";

                    @Override
                    public void onMessage(DynamicMessage response) {
                        last = response.toString();
                        if (last.contains(expected)) {
                            found.complete(last);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        found.completeExceptionally(
                                new AssertionError(name + " at " + node.name() + ": " + status + ", " + last));
                    }
                },
                headers);
        call.request(Integer.MAX_VALUE);
        call.sendMessage(parse(request, ServedMethods.request(method)));
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        try {
            return found.join();
        } finally {
            call.cancel("answered", null);
        }
    }

    private static DynamicMessage parse(String text, Descriptor type) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        try {
            TextFormat.merge(text, message);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
        return message.build();
    }

    /** The status and the body of an HTTP response. */
    String http(String token, String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.clientEndpoint() + path))
                .header("Authorization", "Bearer " + TestAccessControl.secret(token))
                .method(method, BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response =
                HTTP.sendAsync(request, BodyHandlers.ofString()).join();
        return response.statusCode() + " " + response.body();
    }

    String dns(String name, int type) throws IOException {
        return query(node.dnsPort(), name, type).toString();
    }

    static org.xbill.DNS.Message query(int port, String name, int type) throws IOException {
        SimpleResolver resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(port);
        resolver.setTimeout(Duration.ofSeconds(20));
        return resolver.send(
                org.xbill.DNS.Message.newQuery(org.xbill.DNS.Record.newRecord(Name.fromString(name), type, DClass.IN)));
    }
}
