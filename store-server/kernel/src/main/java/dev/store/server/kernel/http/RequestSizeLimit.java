package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.util.SafeCloseable;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import dev.store.api.error.ErrorCode;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

/**
 * Rejects oversized requests with status 413. Most clients read the response only after they have sent the whole
 * request, and would miss it if the connection closed earlier. The body is therefore read and discarded.
 */
final class RequestSizeLimit extends SimpleDecoratingHttpService {
    /** The server must close the connection of a client that sends more than this. */
    static final long MAX_DISCARDED_BYTES = 64L << 20;

    private final long maxBytes;

    RequestSizeLimit(HttpService guarded, long maxBytes) {
        super(guarded);
        this.maxBytes = maxBytes;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
        long length = request.headers().contentLength();
        if (length <= maxBytes) {
            // Also limits requests without a Content-Length.
            context.setMaxRequestLength(maxBytes);
            return unwrap().serve(context, request);
        }
        request.subscribe(new DiscardingSubscriber());
        String message = "request: " + length + " bytes (expected: at most " + maxBytes + ")";
        HttpStatus status = HttpStatus.REQUEST_ENTITY_TOO_LARGE;
        return HttpResponse.of(request.whenComplete()
                .thenApply(done -> ApiErrors.appliesTo(context)
                        ? ApiErrors.response(status, ErrorCode.TOO_LARGE, message)
                        : HttpResponse.of(status, MediaType.PLAIN_TEXT_UTF_8, message)));
    }

    private static final class DiscardingSubscriber implements Subscriber<HttpObject> {
        @Override
        public void onSubscribe(Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(HttpObject part) {
            if (part instanceof SafeCloseable held) {
                held.close();
            }
        }

        @Override
        public void onError(Throwable failure) {
            // The client has disconnected.
        }

        @Override
        public void onComplete() {
            // The response is sent by the callback that waits for the end of the request.
        }
    }
}
