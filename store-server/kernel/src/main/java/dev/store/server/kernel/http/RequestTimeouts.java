package dev.store.server.kernel.http;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The timeouts of HTTP requests. A client whose request body stalls gets status 408 on every route. */
public final class RequestTimeouts {
    /** The timeout of a request, counted from its headers or from the latest part of its body. */
    static final Duration IDLE = Duration.ofSeconds(10);

    /** After this time, further parts of a body no longer extend the timeout. */
    private static final Duration LONGEST_UPLOAD = Duration.ofMinutes(1);

    /** Leaves time to respond to a half-closed client if the request need not wait. */
    private static final Duration HALF_CLOSED_GRACE = Duration.ofSeconds(1);

    private RequestTimeouts() {}

    /** Reads the whole body under the timeout, then removes the timeout so that the request can wait for an event. */
    public static CompletableFuture<AggregatedHttpRequest> readBodyThenWait(
            ServiceRequestContext context, HttpRequest request) {
        return request.aggregate().thenApply(whole -> {
            context.clearRequestTimeout();
            return whole;
        });
    }

    /**
     * Cancels a request shortly after its client has closed the sending side. Use it for a request that can wait forever: the
     * client has probably exited, and a lock must not be granted to it.
     */
    public static void cancelWhenInputCloses(ServiceRequestContext context) {
        Http1Connection connection =
                HttpClientInfo.connection(context).pipeline().get(Http1Connection.class);
        if (connection == null) {
            return;
        }
        Runnable cancelLater = () -> {
            var _ = context.eventLoop()
                    .withoutContext()
                    .schedule(() -> context.cancel(), HALF_CLOSED_GRACE.toMillis(), TimeUnit.MILLISECONDS);
        };
        connection.addInputListener(cancelLater);
        var _ = context.log().whenComplete().thenRun(() -> connection.removeInputListener(cancelLater));
    }

    /** Restarts the timeout because a part of the body has arrived. */
    static void bodyAdvanced(ServiceRequestContext context) {
        long elapsedNanos = System.nanoTime() - context.log().partial().requestStartTimeNanos();
        if (elapsedNanos < LONGEST_UPLOAD.toNanos()) {
            context.setRequestTimeout(TimeoutMode.SET_FROM_NOW, IDLE);
        }
    }
}
