package dev.store.server.kernel.http;

import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.RoutingContext;

/**
 * An HTTP service that never streams its responses. Armeria then writes headers and body together, which saves a system
 * call.
 */
public interface NonStreamingService extends HttpService {
    /** Requests are still streamed, because their length is limited only after routing, see {@link RequestSizeLimit}. */
    @Override
    default ExchangeType exchangeType(RoutingContext request) {
        return ExchangeType.REQUEST_STREAMING;
    }
}
