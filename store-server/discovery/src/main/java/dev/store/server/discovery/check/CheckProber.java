package dev.store.server.discovery.check;

import com.google.common.net.HostAndPort;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.HealthStatus;
import dev.store.server.discovery.request.ActiveCheck;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.kernel.concurrent.HostResolver;
import dev.store.server.kernel.settings.AddressRange;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Runs single HTTP, TCP and gRPC health probes. A host name is resolved first, and the probe connects to the resolved
 * address only if that address is allowed.
 */
public final class CheckProber {
    /** The result of a probe. */
    record Result(HealthStatus status, String output) {
        /** The probe was inconclusive. */
        static final Result NONE = new Result(HealthStatus.HEALTH_STATUS_UNSPECIFIED, "");

        static Result passing(String output) {
            return new Result(HealthStatus.HEALTH_STATUS_PASSING, output);
        }

        static Result critical(String output) {
            return new Result(HealthStatus.HEALTH_STATUS_CRITICAL, output);
        }
    }

    private static final int REQUESTS_MAX = 10;

    private final ProbeTls tls = new ProbeTls();
    private final List<AddressRange> allowed;
    private final EventLoopGroup eventLoops;
    private final HostResolver names;

    public CheckProber(List<AddressRange> allowed, EventLoopGroup eventLoops, HostResolver names) {
        this.allowed = allowed;
        this.eventLoops = eventLoops;
        this.names = names;
    }

    /** Whether {@code checks.allowed} permits connecting to an address. */
    boolean allows(InetAddress address) {
        return allowed.stream().anyMatch(range -> range.contains(address));
    }

    /** Runs one probe. The future never fails. If the name lookup times out, the probe is inconclusive. */
    CompletableFuture<Result> probe(ActiveCheck check) {
        return resolve(check)
                .orTimeout(check.timeoutMs(), TimeUnit.MILLISECONDS)
                .thenCompose(address -> probe(check, address))
                .exceptionally(failure -> {
                    Throwable cause = GrpcErrors.unwrap(failure);
                    return cause instanceof TimeoutException
                            ? Result.NONE
                            : Result.critical(String.valueOf(cause.getMessage()));
                });
    }

    private CompletableFuture<Result> probe(ActiveCheck check, InetAddress address) {
        if (!allows(address)) {
            return CompletableFuture.completedFuture(
                    Result.critical("address " + address.getHostAddress() + " is not within checks.allowed"));
        }
        return connect(check, new InetSocketAddress(address, check.port()))
                .orTimeout(check.timeoutMs(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Result.critical(reason(GrpcErrors.unwrap(failure), check)));
    }

    private static String reason(Throwable failure, ActiveCheck check) {
        return failure instanceof TimeoutException
                ? "no response within " + check.timeoutMs() + " ms"
                : String.valueOf(failure.getMessage());
    }

    private CompletableFuture<Result> connect(ActiveCheck check, InetSocketAddress address) {
        return switch (check.check().getKindCase()) {
            case HTTP -> http(check, address.getAddress(), HttpTarget.first(check), 1);
            case GRPC -> grpc(check, address);
            default -> tcp(check, address);
        };
    }

    private CompletableFuture<InetAddress> resolve(ActiveCheck check) {
        String address = check.instance().getAddress();
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(address);
        CompletableFuture<InetAddress> resolved = new CompletableFuture<>();
        if (literal != null) {
            try {
                resolved.complete(InetAddress.getByAddress(literal));
            } catch (UnknownHostException e) {
                resolved.completeExceptionally(e);
            }
            return resolved;
        }
        return names.find(address, check.timeoutMs() / 4);
    }

    private CompletableFuture<Result> tcp(ActiveCheck check, InetSocketAddress address) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        var _ = open(check, address, initializer(check, address, check.check().hasTls(), pipeline -> {}), result)
                .thenAccept(channel -> {
                    SslHandler handshake = channel.pipeline().get(SslHandler.class);
                    if (handshake == null) {
                        result.complete(Result.passing("connected"));
                    } else {
                        var _ = handshake
                                .handshakeFuture()
                                .addListener(done -> result.complete(
                                        done.isSuccess()
                                                ? Result.passing("connected")
                                                : Result.critical(String.valueOf(
                                                        done.cause().getMessage()))));
                    }
                });
        return result;
    }

    /** @param requests how many requests this run of the check has made, including this one */
    private CompletableFuture<Result> http(ActiveCheck check, InetAddress host, HttpTarget target, int requests) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        InetSocketAddress address = new InetSocketAddress(host, target.port());
        HttpProbe probe = new HttpProbe(target.authority(), target.request(), check.timeoutMs() / 4, result);
        var _ = open(check, address, initializer(check, address, target.tls(), probe::install), result);
        return result.thenCompose(found -> {
            HttpProbe.Redirect redirect = probe.redirect();
            if (redirect == null || !target.request().getFollowRedirects()) {
                return CompletableFuture.completedFuture(found);
            }
            try {
                HttpTarget next =
                        target.follow(redirect, List.of(check.tls().getServerName(), NetUtil.toAddressString(host)));
                return requests < REQUESTS_MAX
                        ? http(check, host, next, requests + 1)
                        : CompletableFuture.completedFuture(
                                Result.critical("stopped after " + REQUESTS_MAX + " redirects"));
            } catch (HttpTarget.Refused e) {
                return CompletableFuture.completedFuture(Result.critical("redirect to "
                        + InstanceRequests.quote(redirect.location()) + " not followed: " + e.getMessage()));
            }
        });
    }

    private ChannelInitializer<Channel> initializer(
            ActiveCheck check, InetSocketAddress address, boolean secure, Consumer<ChannelPipeline> protocol) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                if (secure) {
                    channel.pipeline().addLast(tls.handler(check, channel, address.getPort()));
                }
                protocol.accept(channel.pipeline());
                channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
                        // The result already reports the failure, so it need not be logged.
                        var _ = context.close();
                    }
                });
            }
        };
    }

    /** Connects, and closes the connection as soon as there is a result or a timeout. */
    private CompletableFuture<Channel> open(
            ActiveCheck check,
            InetSocketAddress address,
            io.netty.channel.ChannelHandler handler,
            CompletableFuture<Result> result) {
        CompletableFuture<Channel> opened = new CompletableFuture<>();
        var connecting = new Bootstrap()
                .group(eventLoops)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(check.timeoutMs()))
                .handler(handler)
                .connect(address);
        var _ = connecting.addListener(done -> {
            if (connecting.isSuccess()) {
                Channel channel = connecting.channel();
                // The outer timeout completes a different future. This one closes the connection.
                var limit = eventLoops.schedule(
                        () -> result.completeExceptionally(new TimeoutException()),
                        check.timeoutMs(),
                        TimeUnit.MILLISECONDS);
                var _ = result.whenComplete((found, failure) -> {
                    limit.cancel(false);
                    var _ = channel.close();
                });
                opened.complete(channel);
            } else {
                result.complete(
                        Result.critical(String.valueOf(connecting.cause().getMessage())));
            }
        });
        return opened;
    }

    private CompletableFuture<Result> grpc(ActiveCheck check, InetSocketAddress address) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address)
                .eventLoopGroup(eventLoops)
                .channelType(NioSocketChannel.class)
                .directExecutor();
        if (check.check().hasTls()) {
            builder.sslContext(tls.context(check))
                    .overrideAuthority(HostAndPort.fromParts(ProbeTls.serverName(check), address.getPort())
                            .toString());
        } else {
            builder.usePlaintext();
        }
        ManagedChannel channel = builder.build();
        HealthCheckRequest request = HealthCheckRequest.newBuilder()
                .setService(check.check().getGrpc().getService())
                .build();
        HealthGrpc.newStub(channel)
                .withDeadlineAfter(check.timeoutMs(), TimeUnit.MILLISECONDS)
                .check(request, new StreamObserver<>() {
                    @Override
                    public void onNext(HealthCheckResponse response) {
                        boolean serving = response.getStatus() == HealthCheckResponse.ServingStatus.SERVING;
                        String said = response.getStatus().name();
                        result.complete(serving ? Result.passing(said) : Result.critical(said));
                    }

                    @Override
                    public void onError(Throwable failure) {
                        result.complete(Result.critical(String.valueOf(failure.getMessage())));
                    }

                    @Override
                    public void onCompleted() {
                        result.complete(Result.critical("no response"));
                    }
                });
        var _ = result.whenComplete((found, failure) -> channel.shutdownNow());
        return result;
    }
}
