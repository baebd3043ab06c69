package dev.store.server.kernel.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.FinishOidcLoginResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.raft.Caller;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a gRPC call that has a single request, and records its result in the audit log. The call has already passed the
 * authorizer, which reports denials itself.
 *
 * <p>An administrative action is recorded when its first response is sent. A snapshot download is therefore audited
 * even if the client cancels it just before the end.
 */
public final class AuditedCall<Q extends Message, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
    private static final String HEADER = "header";
    private static final String REVISION = "revision";

    /** The codes with an unknown outcome. A request that fails with any other code has not taken effect. */
    private static final Set<Status.Code> INTERRUPTED = EnumSet.of(
            Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED, Status.Code.INTERNAL);

    private final Authorizer authorizer;
    private final Authorizer.AuditRecorder recorder;
    private final Caller caller;
    private final MethodPermission<? super Q> methodPermission;

    /** The request, from its arrival until its result is recorded. */
    private final AtomicReference<@Nullable Q> pending = new AtomicReference<>();

    private volatile long revision;

    /** The principal of a login at an identity provider, which only the response names. */
    private volatile @Nullable String signedIn;

    private AuditedCall(
            ServerCall<Q, A> call,
            Authorizer authorizer,
            Authorizer.AuditRecorder recorder,
            Caller caller,
            MethodPermission<? super Q> methodPermission) {
        super(call);
        this.authorizer = authorizer;
        this.recorder = recorder;
        this.caller = caller;
        this.methodPermission = methodPermission;
    }

    /** Wraps a handler so that its calls are recorded, if the audit log wants calls under this rule. */
    public static <Q extends Message, A> ServerCallHandler<Q, A> handler(
            Authorizer authorizer,
            MethodPermission<? super Q> methodPermission,
            Caller caller,
            ServerCallHandler<Q, A> served) {
        Authorizer.AuditRecorder recorder = authorizer.recorder(methodPermission);
        if (recorder == null) {
            return served;
        }
        return (call, headers) -> {
            if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
                return served.startCall(call, headers);
            }
            AuditedCall<Q, A> recorded = new AuditedCall<>(call, authorizer, recorder, caller, methodPermission);
            return recorded.listen(served.startCall(recorded, headers));
        };
    }

    private ServerCall.Listener<Q> listen(ServerCall.Listener<Q> served) {
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(served) {
            @Override
            public void onMessage(Q message) {
                pending.compareAndSet(null, message);
                super.onMessage(message);
            }

            @Override
            public void onHalfClose() {
                try {
                    super.onHalfClose();
                } catch (RuntimeException e) {
                    // An interceptor further out closes the call, which this object does not see.
                    StatusRuntimeException failure = GrpcErrors.toGrpc(e);
                    recordFailure(failure.getStatus(), failure.getTrailers());
                    throw e;
                }
            }
        };
    }

    @Override
    public void sendMessage(A message) {
        revision = Math.max(revision, revisionOf(message));
        if (message instanceof FinishOidcLoginResponse login) {
            signedIn = login.getPrincipal();
        }
        if (methodPermission.auditCategory() == MethodPermission.AuditCategory.ADMIN_ACTION) {
            recordSuccess();
        }
        super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (status.isOk()) {
            recordSuccess();
        } else {
            recordFailure(status, trailers);
        }
        super.close(status, trailers);
    }

    private void recordSuccess() {
        Q request = pending.getAndSet(null);
        if (request != null && !isRead(request)) {
            Caller principal = methodPermission.isLogin()
                    ? caller.as(Objects.requireNonNullElse(signedIn, claimedUser(request)), 0)
                    : caller;
            recorder.done(principal, methodPermission.auditCategory(), method(), request, revision);
        }
    }

    private void recordFailure(Status status, @Nullable Metadata trailers) {
        Q request = pending.getAndSet(null);
        if (request == null) {
            return;
        }
        StoreException error = GrpcErrors.fromStatus(status, trailers, null);
        if (methodPermission.isLogin()) {
            // A name that is not a user may be a password typed into the wrong field.
            String user = claimedUser(request);
            Caller claimed = authorizer.table().users().containsKey(user) ? caller.as(user, 0) : caller;
            recorder.failed(
                    claimed,
                    MethodPermission.AuditCategory.LOGIN,
                    method(),
                    request,
                    String.valueOf(error.getMessage()),
                    true);
            return;
        }
        Status.Code code = status.getCode();
        boolean denied = code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED;
        boolean definite = !INTERRUPTED.contains(code) || error.code().outcome() == ErrorCode.Outcome.DEFINITE;
        if (!denied
                && (methodPermission.auditCategory() == MethodPermission.AuditCategory.ADMIN_ACTION
                        || (!definite && !isRead(request)))) {
            // Only the code is recorded, because a message may quote stored values.
            String reason = error.code().grpcCode() == code ? error.code().name() : code.name();
            recorder.failed(caller, methodPermission.auditCategory(), method(), request, reason, definite);
        }
    }

    /** Whether a request to a method that can write only reads, such as a transaction without writes. */
    private boolean isRead(Q request) {
        return methodPermission.auditCategory() == MethodPermission.AuditCategory.WRITE
                && methodPermission.reads().test(request);
    }

    /** The user that a request with a password names. Store's protocol calls the field {@code user}, and etcd's {@code name}. */
    private static String claimedUser(Message request) {
        FieldDescriptor user = request.getDescriptorForType().findFieldByName("user");
        FieldDescriptor field = user == null ? request.getDescriptorForType().findFieldByName("name") : user;
        return field == null ? "" : String.valueOf(request.getField(field));
    }

    private String method() {
        return getMethodDescriptor().getFullMethodName();
    }

    /** Reads the revision from a response header. Store's and etcd's headers have it under the same field number. */
    private static long revisionOf(Object response) {
        if (response instanceof Message message) {
            FieldDescriptor header = message.getDescriptorForType().findFieldByName(HEADER);
            if (header == null || header.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                return 0;
            }
            Message found = (Message) message.getField(header);
            FieldDescriptor field = found.getDescriptorForType().findFieldByName(REVISION);
            return field == null ? 0 : (Long) found.getField(field);
        }
        return response instanceof ByteString encoded ? encodedRevision(encoded) : 0;
    }

    /** Reads the revision from a serialized response, whose first field is the header. */
    private static long encodedRevision(ByteString response) {
        try {
            CodedInputStream fields = response.newCodedInput();
            int tag = fields.readTag();
            return tag == (1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)
                    ? ResponseHeader.parseFrom(fields.readBytes()).getRevision()
                    : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
