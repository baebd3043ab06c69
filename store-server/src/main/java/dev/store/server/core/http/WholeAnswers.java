package dev.store.server.core.http;

import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.RoutingContext;

/** A service none of whose answers is a stream. Armeria then writes head and body together, which saves a system call. */
public interface WholeAnswers extends HttpService {
    /** Requests stay streams: their length is limited only when they have been routed, see {@link LongRequests}. */
    @Override
    default ExchangeType exchangeType(RoutingContext request) {
        return ExchangeType.REQUEST_STREAMING;
    }
}
