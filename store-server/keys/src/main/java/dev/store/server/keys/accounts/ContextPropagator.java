package dev.store.server.keys.accounts;

import io.grpc.Context;
import java.util.function.Function;

/** Propagates the gRPC context, and with it the deadline, to the asynchronous steps of one call. */
final class ContextPropagator {
    private final Context call = Context.current();

    /** Wraps a step so that it runs in the call's context. */
    <A, B> Function<A, B> wrap(Function<A, B> step) {
        return input -> {
            Context before = call.attach();
            try {
                return step.apply(input);
            } finally {
                call.detach(before);
            }
        };
    }
}
