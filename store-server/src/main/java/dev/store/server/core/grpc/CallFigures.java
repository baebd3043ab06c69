package dev.store.server.core.grpc;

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
public final class CallFigures {
    private static final int CODES = Status.Code.values().length;

    private final Map<String, OfMethod> methods = new ConcurrentHashMap<>();

    CallFigures() {}

    /** Returns the metrics of a method. */
    OfMethod of(MethodDescriptor<?, ?> method) {
        OfMethod known = methods.get(method.getFullMethodName());
        return known != null
                ? known
                : methods.computeIfAbsent(method.getFullMethodName(), name -> new OfMethod(method));
    }

    /** The metrics of all methods that have been called. */
    public Collection<OfMethod> all() {
        return methods.values();
    }

    /** The metrics of one method. */
    public static final class OfMethod {
        /** The upper bounds of the histogram buckets, without the last bucket, which is unbounded. */
        private static final long[] ENDS_MICROS = {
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
        private final LongAdder[] ended = adders(CODES);
        private final LongAdder[] took = adders(ENDS_MICROS.length + 1);
        private final LongAdder micros = new LongAdder();

        private OfMethod(MethodDescriptor<?, ?> method) {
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
        void ended(Status.Code code, long nanos) {
            ended[code.value()].increment();
            if (!stream) {
                long lasted = nanos / 1_000;
                micros.add(lasted);
                int range = 0;
                while (range < ENDS_MICROS.length && lasted > ENDS_MICROS[range]) {
                    range++;
                }
                took[range].increment();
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
        public long ended(Status.Code code) {
            return ended[code.value()].sum();
        }

        /** The total duration of all calls, in seconds. */
        public double seconds() {
            return micros.sum() / 1e6;
        }

        /** The upper bounds of the histogram buckets, in seconds. The last is infinite. */
        public static double[] ranges() {
            double[] seconds = new double[ENDS_MICROS.length + 1];
            for (int i = 0; i < ENDS_MICROS.length; i++) {
                seconds[i] = ENDS_MICROS[i] / 1e6;
            }
            seconds[ENDS_MICROS.length] = Double.POSITIVE_INFINITY;
            return seconds;
        }

        /** The number of calls in each bucket of {@link #ranges}. */
        public long[] lasted() {
            long[] counts = new long[took.length];
            for (int i = 0; i < counts.length; i++) {
                counts[i] = took[i].sum();
            }
            return counts;
        }
    }
}
