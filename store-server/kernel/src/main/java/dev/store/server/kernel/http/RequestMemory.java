package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.util.concurrent.atomic.AtomicLong;
import org.reactivestreams.Publisher;

/**
 * Bounds the total size of all request bodies in flight. Bytes are counted as they arrive, so a client that only
 * announces a large body takes no memory from others.
 */
final class RequestMemory extends SimpleDecoratingHttpService {
    /** Smaller bodies are not counted. The limits of {@link RequestAdmission} bound their total. */
    private static final int COUNTED_BYTES = 4 << 10;

    /** Always large enough for the largest request, however small the heap is. */
    static final long MAX_BYTES = Math.max(8 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** All ports of a process share the budget. */
    private static final AtomicLong HELD = new AtomicLong();

    RequestMemory(HttpService guarded) {
        super(guarded);
    }

    static long heldBytes() {
        return HELD.get();
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
        long length = request.headers().contentLength();
        if (request.isEmpty() || (length >= 0 && length < COUNTED_BYTES)) {
            return unwrap().serve(context, request);
        }
        Body body = new Body();
        var _ = context.log().whenComplete().thenRun(body::release);
        HttpRequest seen = request.peekData(part -> {
            body.add(part.length());
            RequestTimeouts.bodyAdvanced(context);
        });
        // Wrap it as a plain publisher. When Armeria aggregates one of its own streams, it collects all parts before
        // any of them is observed.
        Publisher<HttpObject> parts = reader -> seen.subscribe(reader, context.eventLoop());
        HttpRequest counted = HttpRequest.of(request.headers(), parts);
        context.updateRequest(counted);
        return unwrap().serve(context, counted)
                .recover(failure -> GrpcErrors.unwrap(failure) instanceof StoreException refusal
                        ? ApiErrors.refusal(context, refusal)
                        : HttpResponse.ofFailure(failure));
    }

    /** The bytes received so far for one request. */
    private static final class Body {
        private long bytes;
        private boolean over;

        synchronized void add(int more) {
            if (over) {
                return;
            }
            bytes += more;
            if (HELD.addAndGet(more) > MAX_BYTES) {
                // Release immediately, so that other requests can proceed.
                release();
                throw new StoreException(
                        ErrorCode.OVERLOADED,
                        "requests in flight: more than " + MAX_BYTES + " bytes (expected: less; retry later)");
            }
        }

        synchronized void release() {
            HELD.addAndGet(-bytes);
            bytes = 0;
            over = true;
        }
    }
}
