package dev.store.server.etcd.json;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.Limits;
import dev.store.api.error.GrpcErrors;
import dev.store.server.etcd.v3.DeleteRangeRequest;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RequestOp;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.etcd.v3.WatchGrpc;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.ClassifiedService;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.RequestTimeouts;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * etcd's JSON gateway: the v3 API as JSON over HTTP. The path selects the method, and the body of the POST is the
 * request. A streaming response has one JSON object {@code {"result":…}} per line. Calls have no timeout, and last as
 * long as the client waits.
 */
final class EtcdGateway implements ClassifiedService {
    /** A transaction that returns no more values than this has a response of a few MiB at most. */
    private static final int FEW_VALUES = 4;

    private final AdapterCalls store;

    EtcdGateway(AdapterCalls store) {
        this.store = store;
    }

    @Override
    public WorkClass workClass(ServiceRequestContext request) {
        MethodDescriptor<Message, Message> method = EtcdPaths.method(request.path());
        return method == null ? WorkClass.CHANGE : store.workClass(method);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        MethodDescriptor<Message, Message> method = EtcdPaths.method(context.path());
        if (method == null) {
            return HttpErrors.response(
                    Status.Code.NOT_FOUND,
                    "path: " + context.path() + " (expected: a path of etcd's JSON gateway, /v3/…)");
        }
        if (request.method() != HttpMethod.POST) {
            return HttpErrors.notAllowed(HttpMethod.POST);
        }
        if (store.workClass(method) == WorkClass.SUBSCRIPTION) {
            RequestTimeouts.cancelWhenInputCloses(context);
        }
        return HttpResponse.of(RequestTimeouts.readBodyThenWait(context, request)
                .thenApply(unaryResponse -> call(context, method, unaryResponse)));
    }

    private HttpResponse call(
            ServiceRequestContext context, MethodDescriptor<Message, Message> method, AggregatedHttpRequest request) {
        List<Message> requests;
        try {
            requests = JsonMessages.parse(
                    (PrototypeMarshaller<Message>) method.getRequestMarshaller(), request.contentUtf8());
        } catch (IllegalArgumentException e) {
            return HttpErrors.response(
                    Status.Code.INVALID_ARGUMENT, Objects.requireNonNullElse(e.getMessage(), "body"));
        }
        if (requests.stream().anyMatch(EtcdGateway::mayBeHuge)) {
            return unaryResponse(LargeHttpResponses.withPermit(
                    context,
                    () -> AdapterCalls.call(newCall(context, method), requests.get(0))
                            .thenCompose(response -> JsonMessages.PRINTER.respond(context, response))));
        }
        ClientCall<Message, Message> call = newCall(context, method);
        HttpResponse response = switch (method.getType()) {
            case UNARY ->
                unaryResponse(AdapterCalls.call(call, requests.get(0))
                        .thenCompose(reply -> JsonMessages.PRINTER.respond(context, reply)));
            default -> stream(method, call, requests);
        };
        // A client that disconnects cancels the call. Otherwise it could acquire a lock that it would never release.
        var _ = response.whenComplete().whenComplete((done, failure) -> {
            if (failure != null) {
                call.cancel("the client disconnected", failure);
            }
        });
        return response;
    }

    /** Whether the response can be as large as {@link Limits#ETCD_RANGE_BYTES}. */
    private static boolean mayBeHuge(Message request) {
        if (request instanceof TxnRequest txn) {
            return mayBeHuge(txn.getSuccessList()) || mayBeHuge(txn.getFailureList());
        }
        if (request instanceof DeleteRangeRequest delete) {
            return !delete.getRangeEnd().isEmpty() && delete.getPrevKv();
        }
        return request instanceof RangeRequest range && !range.getRangeEnd().isEmpty() && !range.getCountOnly();
    }

    private static boolean mayBeHuge(List<RequestOp> branch) {
        long values = branch.stream()
                .filter(op -> op.hasRequestRange()
                        || op.getRequestPut().getPrevKv()
                        || op.getRequestDeleteRange().getPrevKv())
                .count();
        return values > FEW_VALUES
                || branch.stream()
                        .anyMatch(op -> op.hasRequestTxn()
                                || mayBeHuge(op.getRequestRange())
                                || mayBeHuge(op.getRequestDeleteRange()));
    }

    /** Delivers a stream on the event loop, so that serializing it does not block its producer. The printer moves a unary response. */
    private ClientCall<Message, Message> newCall(
            ServiceRequestContext context, MethodDescriptor<Message, Message> method) {
        Executor executor = method.getType() == MethodDescriptor.MethodType.UNARY
                ? MoreExecutors.directExecutor()
                : context.eventLoop();
        return store.channelFor(context).newCall(method, CallOptions.DEFAULT.withExecutor(executor));
    }

    private static HttpResponse unaryResponse(CompletableFuture<HttpResponse> response) {
        return HttpResponse.of(response.exceptionally(failure -> {
            Status status = GrpcErrors.toGrpc(failure).getStatus();
            return HttpErrors.response(httpStatus(status.getCode()), status.getCode(), text(status));
        }));
    }

    private static HttpResponse stream(
            MethodDescriptor<Message, Message> method, ClientCall<Message, Message> call, List<Message> requests) {
        HttpResponseWriter out = HttpResponse.streaming();
        JsonLines lines = new JsonLines(out);
        if (method.getType() == MethodDescriptor.MethodType.SERVER_STREAMING) {
            ClientCalls.asyncServerStreamingCall(call, requests.get(0), lines);
            return out;
        }
        StreamObserver<Message> sent = ClientCalls.asyncBidiStreamingCall(call, lines);
        requests.forEach(sent::onNext);
        if (!method.getFullMethodName().equals(WatchGrpc.getWatchMethod().getFullMethodName())) {
            // A watch continues after its last request. Other streams, such as keepalives, complete.
            sent.onCompleted();
        }
        return out;
    }

    /** As in the gateway of etcd 3.6 and later, which no longer uses status 412. */
    static HttpStatus httpStatus(Status.Code code) {
        return code == Status.Code.FAILED_PRECONDITION
                ? HttpStatus.BAD_REQUEST
                : HttpStatus.valueOf(HttpErrors.statusOf(code));
    }

    static String text(Status status) {
        return Objects.requireNonNullElse(
                status.getDescription(), status.getCode().name());
    }
}
