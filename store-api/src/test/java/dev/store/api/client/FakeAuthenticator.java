package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSession;

/** A fake authenticator that accepts known tokens, and issues them for the password "right horse". */
final class FakeAuthenticator extends AccessGrpc.AccessImplBase implements ServerInterceptor {
    static final String PASSWORD = "right horse";

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    final Set<String> tokens = ConcurrentHashMap.newKeySet();
    final AtomicInteger logins = new AtomicInteger();
    final List<String> headers = new CopyOnWriteArrayList<>();
    /** The names in the client certificates of the received calls. */
    final List<String> names = new CopyOnWriteArrayList<>();

    final Set<String> refusedNames = ConcurrentHashMap.newKeySet();

    volatile long lifeMillis = 3_600_000;
    volatile boolean wantsTokens = true;

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata given, ServerCallHandler<Q, R> next) {
        String header = String.valueOf(given.get(AUTHORIZATION));
        headers.add(call.getMethodDescriptor().getBareMethodName() + " " + header);
        List<String> presented = names(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        names.addAll(presented);
        boolean login = call.getMethodDescriptor().getFullMethodName().endsWith("/Login");
        if ((wantsTokens && !login && !tokens.contains(header.replaceFirst("^Bearer ", "")))
                || presented.stream().anyMatch(refusedNames::contains)) {
            StatusRuntimeException refusal =
                    GrpcErrors.toGrpc(new StoreException(ErrorCode.UNAUTHENTICATED, "token: unknown"));
            call.close(refusal.getStatus(), refusal.getTrailers());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, given);
    }

    private static List<String> names(SSLSession session) {
        List<String> names = new ArrayList<>();
        try {
            for (Certificate one : session == null ? new Certificate[0] : session.getPeerCertificates()) {
                names.add(((X509Certificate) one).getSubjectX500Principal().getName());
            }
        } catch (javax.net.ssl.SSLPeerUnverifiedException e) {
            names.add("nobody");
        }
        return names;
    }

    @Override
    public void login(LoginRequest request, StreamObserver<LoginResponse> out) {
        int number = logins.incrementAndGet();
        if (!request.getPassword().equals(PASSWORD)) {
            out.onError(GrpcErrors.toGrpc(new StoreException(ErrorCode.UNAUTHENTICATED, "user or password: wrong")));
            return;
        }
        String token = "login-" + number;
        tokens.add(token);
        out.onNext(LoginResponse.newBuilder()
                .setToken(token)
                .setExpiresAtMs(System.currentTimeMillis() + lifeMillis)
                .build());
        out.onCompleted();
    }
}
