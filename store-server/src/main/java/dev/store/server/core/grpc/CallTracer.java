package dev.store.server.core.grpc;

import dev.store.raft.v1.TraceContext;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Notes how long calls take, and of what they are a part. */
public interface CallTracer {
    /**
     * A call begins.
     *
     * @param headers may say of what it is a part
     * @return its span; null if it is not traced
     */
    @Nullable
    Timed begin(MethodDescriptor<?, ?> method, Metadata headers);

    /** The span of one call. */
    interface Timed {
        /** What is done for the call is a part of this. */
        TraceContext context();

        /** The call has ended; only the first time counts. */
        void ended(Status.Code code);
    }
}
