package dev.store.server.kernel.tracing;

import com.linecorp.armeria.server.HttpService;
import dev.store.raft.WriteTraceListener;
import dev.store.raft.v1.TraceContext;
import dev.store.server.kernel.settings.TracingSettings;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.common.Clock;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Exports spans to a collector with the OpenTelemetry SDK. Spans are sent in the background, and dropped if the export
 * queue is full. The trace context is passed explicitly, never through OpenTelemetry's thread-local context.
 */
public final class Tracing implements CallTracer, WriteTraceListener, AutoCloseable {
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);
    private static final String PATH = "/v1/traces";

    private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("service.name");
    private static final AttributeKey<String> MEMBER = AttributeKey.stringKey("service.instance.id");
    private static final AttributeKey<String> VERSION = AttributeKey.stringKey("service.version");

    // Attribute names from OpenTelemetry's RPC semantic conventions.
    private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("rpc.system");
    private static final AttributeKey<String> METHOD_SERVICE = AttributeKey.stringKey("rpc.service");
    private static final AttributeKey<String> METHOD = AttributeKey.stringKey("rpc.method");
    private static final AttributeKey<Long> STATUS = AttributeKey.longKey("rpc.grpc.status_code");

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    /**
     * Starts the exporter.
     *
     * @param endpoint the base URL of the collector
     * @param member the name of this node
     * @param version the server version
     */
    public Tracing(String endpoint, TracingSettings settings, String member, String version) {
        OtlpHttpSpanExporterBuilder exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(endpoint.replaceAll("/+$", "") + PATH)
                .setCompression("gzip");
        settings.headers().ifPresent(file -> exporter.setHeaders(new CollectorHeaders(file)));
        provider = SdkTracerProvider.builder()
                .setResource(Resource.create(Attributes.of(SERVICE, "store", MEMBER, member, VERSION, version)))
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(settings.share())))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter.build())
                        .setScheduleDelay(DELAY)
                        .build())
                .build();
        tracer = provider.get("dev.store.server");
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable ActiveSpan begin(MethodDescriptor<?, ?> method, Metadata headers) {
        Context caller = TraceHeaders.of(headers);
        // Trace a stream only as part of the client's trace. The client decides how long it lasts, so its duration
        // alone means nothing.
        if (method.getType() != MethodDescriptor.MethodType.UNARY && caller == Context.root()) {
            return null;
        }
        Span span = begin(method.getFullMethodName(), caller);
        if (span == null) {
            return null;
        }
        span.setAttribute(SYSTEM, "grpc");
        span.setAttribute(METHOD_SERVICE, String.valueOf(method.getServiceName()));
        span.setAttribute(METHOD, String.valueOf(method.getBareMethodName()));
        return new OpenTelemetrySpan(span);
    }

    /** Decorates an HTTP service with tracing. */
    public HttpService of(HttpService service) {
        return new TracedHttp(service, this);
    }

    /** Starts the span of a call; returns null if the call is not sampled. */
    @Nullable
    Span begin(String name, Context caller) {
        Span span = tracer.spanBuilder(name)
                .setParent(caller)
                .setSpanKind(SpanKind.SERVER)
                .startSpan();
        return span.getSpanContext().isSampled() ? span : null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void applied(TraceContext caller, Steps steps) {
        Context parent = TraceHeaders.of(caller);
        if (parent == Context.root()) {
            return;
        }
        long offset = Clock.getDefault().now() - System.nanoTime();
        List.of(
                        new Part("wait for the log", steps.queuedAt(), steps.submittedAt()),
                        new Part("log and majority", steps.submittedAt(), steps.committedAt()),
                        new Part("apply", steps.committedAt(), steps.appliedAt()))
                .forEach(part -> tracer.spanBuilder(part.name)
                        .setParent(parent)
                        .setStartTimestamp(part.from + offset, TimeUnit.NANOSECONDS)
                        .startSpan()
                        .end(part.to + offset, TimeUnit.NANOSECONDS));
    }

    private record Part(String name, long from, long to) {}

    private static final class OpenTelemetrySpan implements ActiveSpan {
        private final Span span;
        private final TraceContext context;

        OpenTelemetrySpan(Span span) {
            this.span = span;
            this.context = TraceHeaders.contextOf(span);
        }

        @Override
        public TraceContext context() {
            return context;
        }

        @Override
        public void finish(Status.Code code) {
            span.setAttribute(STATUS, (long) code.value());
            if (code == Status.Code.INTERNAL || code == Status.Code.UNKNOWN || code == Status.Code.UNAVAILABLE) {
                span.setStatus(StatusCode.ERROR);
            }
            span.end();
        }
    }

    /** Flushes the pending spans. A slow collector delays shutdown only until a short timeout. */
    @Override
    public void close() {
        provider.shutdown().join(FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
