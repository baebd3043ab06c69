package dev.store.bench.load;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;

/** Maps exceptions to the error codes shown in results. */
public final class Failures {
    private Failures() {}

    /** Returns the name of the error code. */
    public static String code(Throwable failure) {
        return failure instanceof StoreException known
                ? known.code().name()
                : GrpcErrors.fromGrpc(failure).code().name();
    }
}
