package dev.store.server.core.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * How many calls of each method have ended, how, and how long they took. It is kept by hand, as each call pays for it; nothing of
 * Prometheus is loaded before somebody asks.
 */
public final class CallFigures {
    private static final int CODES = Status.Code.values().length;

    private final Map<String, OfMethod> methods = new ConcurrentHashMap<>();

    CallFigures() {}

    /** Those of a method. */
    OfMethod of(MethodDescriptor<?, ?> method) {
        OfMethod known = methods.get(method.getFullMethodName());
        return known != null
                ? known
                : methods.computeIfAbsent(method.getFullMethodName(), name -> new OfMethod(method));
    }

    /** Those of all methods that were called. */
    public Collection<OfMethod> all() {
        return methods.values();
    }

    /** The calls of one method. */
    public static final class OfMethod {
        /** Upper ends of the ranges by which calls are counted, without the last one, which has none. */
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

        /** A call has ended. */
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

        /** Full name of the service. */
        public String service() {
            return service;
        }

        /** Name within the service. */
        public String method() {
            return method;
        }

        /** Whether calls last as long as their callers want, so that it says nothing how long. */
        public boolean isStream() {
            return stream;
        }

        /** How many calls ended so. */
        public long ended(Status.Code code) {
            return ended[code.value()].sum();
        }

        /** Seconds that all calls took together. */
        public double seconds() {
            return micros.sum() / 1e6;
        }

        /** Upper ends, in seconds, of the ranges by which calls are counted; the last one has none. */
        public static double[] ranges() {
            double[] seconds = new double[ENDS_MICROS.length + 1];
            for (int i = 0; i < ENDS_MICROS.length; i++) {
                seconds[i] = ENDS_MICROS[i] / 1e6;
            }
            seconds[ENDS_MICROS.length] = Double.POSITIVE_INFINITY;
            return seconds;
        }

        /** How many calls lasted as long as each of {@link #ranges}. */
        public long[] lasted() {
            long[] counts = new long[took.length];
            for (int i = 0; i < counts.length; i++) {
                counts[i] = took[i].sum();
            }
            return counts;
        }
    }
}
