package dev.store.api.discovery;

import io.grpc.ClientStreamTracer;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Creates stream tracers that report the outcome and latency of gRPC calls at one instance to the balancer. */
final class CallOutcomeTracer extends ClientStreamTracer.Factory {
    private final BackendSet instances;
    private final Backend called;

    CallOutcomeTracer(BackendSet instances, Backend called) {
        this.instances = instances;
        this.called = called;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        instances.begin(called);
        return new Call(info.getCallOptions().getDeadline());
    }

    private final class Call extends ClientStreamTracer {
        private final @Nullable Deadline deadline;
        private final long begunNanos = System.nanoTime();
        private final AtomicBoolean ended = new AtomicBoolean();
        private volatile long firstResponseNanos;

        Call(@Nullable Deadline deadline) {
            this.deadline = deadline;
        }

        @Override
        public void inboundHeaders() {
            // Streams can be long-lived, so measure latency up to the first response.
            firstResponseNanos = System.nanoTime() - begunNanos;
        }

        @Override
        public void streamClosed(Status status) {
            if (!ended.compareAndSet(false, true)) {
                return;
            }
            long respondedAt = firstResponseNanos;
            // The server may reach the deadline first, which the client sees as CANCELLED.
            boolean late = status.getCode() == Status.Code.CANCELLED && deadline != null && deadline.isExpired();
            switch (late ? Status.Code.DEADLINE_EXCEEDED : status.getCode()) {
                case CANCELLED -> instances.endWithoutOutcome(called);
                // These codes indicate an unhealthy instance; all others are normal responses.
                case UNAVAILABLE, DEADLINE_EXCEEDED, INTERNAL, UNKNOWN, DATA_LOSS ->
                    instances.end(called, false, System.nanoTime() - begunNanos);
                default -> instances.end(called, true, respondedAt > 0 ? respondedAt : System.nanoTime() - begunNanos);
            }
        }
    }
}
