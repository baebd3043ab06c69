package dev.store.server.core.access;

import io.grpc.Context;
import java.util.function.Function;

/** The steps of one call, which go on in several threads and must all know how long the call may take. */
final class Steps {
    private final Context call = Context.current();

    /** The step, as a part of the call. */
    <A, B> Function<A, B> then(Function<A, B> step) {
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
