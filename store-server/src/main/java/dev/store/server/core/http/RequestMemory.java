package dev.store.server.core.http;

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
 * Bounds the bodies of all requests under way together. They are counted as they arrive, so that who only announces one takes
 * nothing from others.
 */
final class RequestMemory extends SimpleDecoratingHttpService {
    /** Shorter bodies are not counted: all that {@link Routes} lets in have 40 MB together. */
    private static final int COUNTED_BYTES = 4 << 10;

    /** Room for the longest request, whatever the heap. */
    static final long MAX_BYTES = Math.max(8 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** All ports of a process share its memory. */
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
        var unused = context.log().whenComplete().thenRun(body::release);
        HttpRequest seen = request.peekData(part -> {
            body.add(part.length());
            RequestTimeouts.bodyAdvanced(context);
        });
        // As a plain publisher: to aggregate one of its own streams, Armeria collects all parts first and shows them
        // afterwards.
        Publisher<HttpObject> parts = reader -> seen.subscribe(reader, context.eventLoop());
        HttpRequest counted = HttpRequest.of(request.headers(), parts);
        context.updateRequest(counted);
        return unwrap().serve(context, counted)
                .recover(failure -> GrpcErrors.unwrap(failure) instanceof StoreException refusal
                        ? HttpErrors.answer(GrpcErrors.toGrpc(refusal).getStatus())
                        : HttpResponse.ofFailure(failure));
    }

    /** What has come of one. */
    private static final class Body {
        private long bytes;
        private boolean over;

        synchronized void add(int more) {
            if (over) {
                return;
            }
            bytes += more;
            if (HELD.addAndGet(more) > MAX_BYTES) {
                // At once, so that the others get through.
                release();
                throw new StoreException(
                        ErrorCode.OVERLOADED,
                        "requests under way: more than " + MAX_BYTES + " bytes (expected: less; send it again later)");
            }
        }

        synchronized void release() {
            HELD.addAndGet(-bytes);
            bytes = 0;
            over = true;
        }
    }
}
