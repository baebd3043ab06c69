package dev.store.cli.call;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

/**
 * Describes a gRPC method of the cluster.
 *
 * @param path the HTTP/2 path, {@code /package.Service/Method}
 * @param responseParser the parser of its responses
 * @param effect whether the method writes, and whether it is idempotent
 */
// The request type parameter exists only so that the compiler checks that each method gets the right request.
@SuppressWarnings("UnusedTypeParameter")
public record Method<Q extends MessageLite, R extends MessageLite>(
        String path, Parser<R> responseParser, Effect effect) {
    /** The effect of a call, which determines whether it may be retried after an unknown outcome. */
    public enum Effect {
        /** A read, which is always safe to retry. */
        READ,
        /** An idempotent write. It carries an operation id, so it is applied once even if it is sent repeatedly. */
        IDEMPOTENT_WRITE,
        /** A non-idempotent write, which a retry would apply again. */
        WRITE
    }
}
