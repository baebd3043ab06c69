package dev.store.server.kernel.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Per-method gRPC metrics: completed calls by status code, and a latency histogram. The counters are hand-written
 * because they are on the path of every call, and so that no Prometheus class is loaded before the first scrape.
 */
public final class CallMetrics {
    private static final int CODES = Status.Code.values().length;

    private final Map<String, MethodMetrics> methods = new ConcurrentHashMap<>();

    CallMetrics() {}

    /** Returns the metrics of a method. */
    MethodMetrics of(MethodDescriptor<?, ?> method) {
        MethodMetrics known = methods.get(method.getFullMethodName());
        return known != null
                ? known
                : methods.computeIfAbsent(method.getFullMethodName(), name -> new MethodMetrics(method));
    }

    /** The metrics of all methods that have been called. */
    public Collection<MethodMetrics> all() {
        return methods.values();
    }

    /** The metrics of one method. */
    public static final class MethodMetrics {
        /** The upper bounds of the histogram buckets, without the last bucket, which is unbounded. */
        private static final long[] BUCKET_BOUNDS_MICROS = {
            100,
            250,
            500,
            1_000,
            2_500,
            5_000,
            10_000,
            25_000,
            50_000,
            100_000,
            250_000,
            500_000,
            1_000_000,
            2_500_000,
            5_000_000,
            10_000_000
        };

        private final String service;
        private final String method;
        private final boolean stream;
        private final LongAdder[] completed = adders(CODES);
        private final LongAdder[] latencyBuckets = adders(BUCKET_BOUNDS_MICROS.length + 1);
        private final LongAdder micros = new LongAdder();

        private MethodMetrics(MethodDescriptor<?, ?> method) {
            this.service = String.valueOf(method.getServiceName());
            this.method = String.valueOf(method.getBareMethodName());
            this.stream = method.getType() != MethodDescriptor.MethodType.UNARY;
        }

        private static LongAdder[] adders(int count) {
            LongAdder[] adders = new LongAdder[count];
            for (int i = 0; i < count; i++) {
                adders[i] = new LongAdder();
            }
            return adders;
        }

        /** Records a completed call. */
        void completed(Status.Code code, long nanos) {
            completed[code.value()].increment();
            if (!stream) {
                long latency = nanos / 1_000;
                micros.add(latency);
                int range = 0;
                while (range < BUCKET_BOUNDS_MICROS.length && latency > BUCKET_BOUNDS_MICROS[range]) {
                    range++;
                }
                latencyBuckets[range].increment();
            }
        }

        /** The full name of the service. */
        public String service() {
            return service;
        }

        /** The method name, without the service. */
        public String method() {
            return method;
        }

        /**
         * Whether this is a streaming method. The client decides how long a stream lasts, so no latency is recorded.
         */
        public boolean isStream() {
            return stream;
        }

        /** The number of calls that completed with this status code. */
        public long completed(Status.Code code) {
            return completed[code.value()].sum();
        }

        /** The total duration of all calls, in seconds. */
        public double seconds() {
            return micros.sum() / 1e6;
        }

        /** The upper bounds of the histogram buckets, in seconds. The last is infinite. */
        public static double[] bucketBounds() {
            double[] seconds = new double[BUCKET_BOUNDS_MICROS.length + 1];
            for (int i = 0; i < BUCKET_BOUNDS_MICROS.length; i++) {
                seconds[i] = BUCKET_BOUNDS_MICROS[i] / 1e6;
            }
            seconds[BUCKET_BOUNDS_MICROS.length] = Double.POSITIVE_INFINITY;
            return seconds;
        }

        /** The number of calls in each bucket of {@link #bucketBounds}. */
        public long[] latency() {
            long[] counts = new long[latencyBuckets.length];
            for (int i = 0; i < counts.length; i++) {
                counts[i] = latencyBuckets[i].sum();
            }
            return counts;
        }
    }
}
