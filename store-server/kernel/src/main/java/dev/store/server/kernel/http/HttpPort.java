package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.SessionProtocol;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import dev.store.api.Limits;
import dev.store.server.kernel.admission.AdmissionQueue;
import dev.store.server.kernel.admission.ConnectionTable;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.kernel.transport.HandoverPort;
import dev.store.server.kernel.transport.HttpHandover;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a node's HTTP server, which runs on Armeria. No Armeria class is loaded until a server starts.
 */
public final class HttpPort {
    /** Fits the largest gRPC request as JSON, where Base64 takes four characters for three bytes. */
    private static final int MAX_REQUEST_BYTES = 4 << 20;

    /** Fits the longest key in a path, where percent-encoding takes three characters per byte. */
    private static final int MAX_LINE_BYTES = 4 * Limits.KEY_BYTES;

    /** The scheme and authority of a request target in absolute form, which a server must accept (RFC 9112, 3.2.2). */
    private static final Pattern SCHEME_AND_AUTHORITY = Pattern.compile("^(?i)https?://[^/?#]*/?");

    /** The threads that build large responses, each holding one in memory. Armeria's default is 200. */
    private static final int WRITING_THREADS = 4;

    private static final Duration IDLE = Duration.ofMinutes(2);

    private final List<HttpAdapter> adapters = new ArrayList<>();
    private final List<UnaryOperator<HttpService>> decorators = new ArrayList<>();
    private final GrpcPort grpc;
    private final BooleanSupplier ready;
    private final @Nullable NodeTls tls;
    private AllowedHosts hosts = AllowedHosts.LOCAL;

    /** Creates a port without TLS. */
    public HttpPort(GrpcPort grpc, BooleanSupplier ready) {
        this(grpc, ready, null);
    }

    /**
     * Creates a port whose only route is {@code /health}.
     *
     * @param grpc the services that protocol adapters call
     * @param ready whether the node can serve linearizable requests
     * @param tls null if TLS is off
     */
    public HttpPort(GrpcPort grpc, BooleanSupplier ready, @Nullable NodeTls tls) {
        this.grpc = grpc;
        this.ready = ready;
        this.tls = tls;
    }

    /** Adds a protocol adapter. */
    public HttpPort add(HttpAdapter adapter) {
        adapters.add(adapter);
        return this;
    }

    /** Creates another port with the same rules, which serves only one adapter. */
    public HttpPort only(HttpAdapter adapter) {
        HttpPort port = new HttpPort(grpc, ready, tls).allowHosts(hosts).add(adapter);
        port.decorators.addAll(decorators);
        return port;
    }

    /** Sets the host names under which browsers may reach the port. */
    public HttpPort allowHosts(AllowedHosts allowed) {
        hosts = allowed;
        return this;
    }

    /** Adds a decorator around all routes. */
    public void decorate(UnaryOperator<HttpService> around) {
        decorators.add(around);
    }

    /**
     * Opens a port with a server of its own. Its connections are handed over too, so that they wait in the same way.
     *
     * @throws IOException if the address cannot be bound
     */
    public HttpServer start(Endpoint listen) throws IOException {
        HttpServer server = startServer(true);
        Channel listener = server.listener();
        HttpHandover handover = new HttpHandover(() -> CompletableFuture.completedFuture(listener), queue());
        try {
            return server.behind(HandoverPort.open(listen, tls, handover, listener.eventLoop(), IDLE, this::count));
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    /**
     * Starts the server for connections that the client port and the default HTTP port {@linkplain HttpHandover hand over}.
     * Web pages may use only the routes that {@linkplain Routes#allowOwnPages allow it}.
     */
    HttpServer startForHandover() throws IOException {
        return startServer(false);
    }

    /**
     * Starts a server. Armeria cannot run without a listening socket, so it gets a random loopback port, on which every connection is
     * closed before a byte is read.
     *
     * @param chosen whether the operator chose the address, in which case the node's own pages may use all routes
     */
    private HttpServer startServer(boolean chosen) throws IOException {
        ServerBuilder builder = Server.builder().childChannelPipelineCustomizer(pipeline -> {
            if (!HttpHandover.wasHandedOver(pipeline.channel())) {
                var _ = pipeline.channel().close();
            }
        });
        AdapterCalls calls = new AdapterCalls(grpc);
        FastShutdownEventLoops accepting = new FastShutdownEventLoops("store-http-accept");
        FastShutdownEventLoops workers = new FastShutdownEventLoops("store-http");
        builder.port(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), SessionProtocol.HTTP)
                .bossGroupFactory(name -> accepting)
                .workerGroup(workers, true)
                .childChannelPipelineCustomizer(HttpPort::flushTogether)
                .childChannelPipelineCustomizer(HttpPort::detectHttp1)
                .absoluteUriTransformer(
                        target -> SCHEME_AND_AUTHORITY.matcher(target).replaceFirst("/"))
                .requestTimeout(RequestTimeouts.IDLE)
                .http1MaxHeaderSize(GrpcPort.MAX_HEADER_BYTES)
                .http2MaxHeaderListSize(GrpcPort.MAX_HEADER_BYTES)
                .blockingTaskExecutor(WRITING_THREADS)
                .maxRequestLength(RequestSizeLimit.MAX_DISCARDED_BYTES)
                .http1MaxInitialLineLength(MAX_LINE_BYTES)
                .childChannelPipelineCustomizer(pipeline -> count(pipeline.channel()))
                .idleTimeout(IDLE)
                .gracefulShutdownTimeout(Duration.ZERO, HttpServer.SHUTDOWN_TIMEOUT)
                .disableServerHeader()
                // Nothing reads Armeria's metrics, and an empty composite registry discards them. With a shared
                // registry, a second server would log warnings.
                .meterRegistry(new CompositeMeterRegistry());
        Routes routes = new Routes(builder, calls, new RequestAdmission(grpc.connectionTable(), grpc.load()))
                .addPublic("/health", WorkClass.ADMINISTRATION, health());
        builder.decorator(service -> new OriginFilter(service, hosts, path -> chosen || routes.allowsOwnPages(path)));
        decorators.forEach(builder::decorator);
        builder.decorator(RequestMemory::new);
        builder.decorator(service -> new RequestSizeLimit(service, MAX_REQUEST_BYTES));
        adapters.forEach(adapter -> adapter.open(routes, calls));
        routes.close();
        Server server = builder.build();
        try {
            server.start().join();
        } catch (CompletionException e) {
            calls.close();
            throw new IOException("cannot start the HTTP server: " + e.getCause(), e);
        }
        grpc.load().watch(workers);
        return new HttpServer(server, accepting.listener(), calls);
    }

    /** Counts a connection that has not been counted, or closes it if there is no room. */
    private void count(Channel connection) {
        if (ConnectionTable.isTracked(connection)) {
            return;
        }
        if (grpc.connectionTable().tryOpen()) {
            grpc.connectionTable().track(connection);
        } else {
            var _ = connection.close();
        }
    }

    /** The queue in which new connections wait for the server. */
    AdmissionQueue queue() {
        return grpc.queue();
    }

    /** Records that connections wait for a server that is still starting. */
    void noteStarting() {
        grpc.load().noteBacklog();
    }

    /**
     * Consolidates flushes. Armeria flushes response headers separately, and one socket write is a seventh of the cost
     * of a small response.
     */
    private static void flushTogether(ChannelPipeline handlers) {
        handlers.replace(
                FlushConsolidationHandler.class,
                null,
                new FlushConsolidationHandler(FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
    }

    private static void detectHttp1(ChannelPipeline handlers) {
        handlers.addAfter(handlers.context(FlushConsolidationHandler.class).name(), null, new Http1Detector());
    }

    /** The health endpoint, in etcd's format. */
    private HttpService health() {
        return (context, request) -> {
            if (request.method() != HttpMethod.GET) {
                return HttpErrors.notAllowed(HttpMethod.GET);
            }
            boolean healthy = ready.getAsBoolean();
            return HttpResponse.of(
                    healthy ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE,
                    MediaType.JSON,
                    "{\"health\":\"" + healthy + "\"}");
        };
    }
}
