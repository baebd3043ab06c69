package dev.store.server.nacos;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates Store's errors to the codes of Nacos, which are HTTP statuses in both protocols. */
final class Errors {
    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

    private Errors() {}

    static StoreException of(Throwable failure) {
        return GrpcErrors.fromGrpc(GrpcErrors.unwrap(failure));
    }

    /** Like {@link #of}, for an error that goes to the client. A fault of the adapter is logged, but never the request, which may hold a password. */
    static StoreException reported(Throwable failure) {
        StoreException error = of(failure);
        if (error.code() == ErrorCode.INTERNAL) {
            LOG.error("a request of a Nacos client failed", failure);
        }
        return error;
    }

    /**
     * Clients use their cache after 500, but throw after 403 and erase the cache after 404. So Store's own trouble is always 500, and no
     * error is 404.
     */
    static int status(StoreException error) {
        return switch (error.code().grpcCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED -> 403;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, NOT_FOUND -> 400;
            case ABORTED -> 409;
            case UNIMPLEMENTED -> 501;
            default -> 500;
        };
    }

    static StoreException unsupported(String what) {
        return new StoreException(ErrorCode.UNIMPLEMENTED, what + ": not supported by Store's Nacos adapter");
    }
}
