package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.MembersRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.error.LocalFailure;
import dev.store.server.etcd.v3.AuthGrpc;
import dev.store.server.etcd.v3.AuthenticateRequest;
import dev.store.server.etcd.v3.Event;
import dev.store.server.etcd.v3.KVGrpc;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.LeaseGrpc;
import dev.store.server.etcd.v3.LeaseTimeToLiveRequest;
import dev.store.server.etcd.v3.LeaseTimeToLiveResponse;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RangeResponse;
import dev.store.server.etcd.v3.ResponseHeader;
import dev.store.server.etcd.v3.WatchGrpc;
import dev.store.server.etcd.v3.WatchRequest;
import dev.store.server.etcd.v3.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Reads etcd with ranges and a watch. Each page is read at the newest revision, so a compaction cannot fail a scan. The
 * watch starts after the revision of the first page, and so covers every change that the scan may have missed.
 */
final class EtcdSource implements Source {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final int FIRST_PAGE_KEYS = 16;
    /** etcd counts all remaining keys for each page, so small pages are slow. */
    private static final int PAGE_KEYS = 30_000;

    private static final int PAGE_BYTES = 8 * 1024 * 1024;
    private static final int RESPONSE_BYTES = 32 * 1024 * 1024;
    /** The size of an import besides the value, the key and its prefix. */
    private static final int REQUEST_OVERHEAD_BYTES = 256;

    private static final long FLUSH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Server server;
    private final ByteString start;
    private final ByteString end;
    private final ManagedChannel channel;
    private final EtcdLeases leases = new EtcdLeases(this::timeToLive);
    private String token = "";
    private long scanRevision;

    EtcdSource(Server server, ByteString prefix) {
        this.server = server;
        this.start = prefix.isEmpty() ? ZERO : prefix;
        this.end = prefix.isEmpty() ? ZERO : successor(prefix);
        OkHttpChannelBuilder builder = OkHttpChannelBuilder.forAddress(
                        server.address().host(), server.address().port())
                .proxyDetector(address -> null)
                .keepAliveTime(30, TimeUnit.SECONDS)
                .flowControlWindow(PAGE_BYTES)
                .maxInboundMessageSize(RESPONSE_BYTES);
        this.channel = EtcdSockets.install(builder, server.tls()).build();
    }

    /** The prefix is UTF-8, so its last byte is not 0xff. */
    private static ByteString successor(ByteString prefix) {
        byte[] next = prefix.toByteArray();
        next[next.length - 1]++;
        return ByteString.copyFrom(next);
    }

    @Override
    public boolean isStore(BlockingClient store) {
        return header().getClusterId()
                == store.unary(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance())
                        .getHeader()
                        .getClusterId();
    }

    @Override
    public Source.Position position() {
        ResponseHeader header = header();
        return new Source.Position(
                server.address().toString(), Long.toHexString(header.getClusterId()), header.getRevision());
    }

    private ResponseHeader header() {
        channel.resetConnectBackoff();
        try {
            return range(RangeRequest.newBuilder().setKey(start).setCountOnly(true), server.timeoutMillis())
                    .getHeader();
        } catch (StatusRuntimeException e) {
            throw failure(e.getStatus());
        }
    }

    @Override
    public List<String> notes() {
        return List.of("Not copied: users, roles, leases without keys, and the history.");
    }

    @Override
    public void scan(Source.Sink sink) {
        leases.clear();
        Map<Long, Integer> keysOnLease = new HashMap<>();
        RangeRequest.Builder request =
                RangeRequest.newBuilder().setKey(start).setRangeEnd(end).setLimit(FIRST_PAGE_KEYS);
        RangeResponse page = page(request);
        scanRevision = page.getHeader().getRevision();
        while (true) {
            for (KeyValue entry : page.getKvsList()) {
                if (entry.getLease() != 0 && keysOnLease.merge(entry.getLease(), 1, Integer::sum) > Limits.LEASE_KEYS) {
                    sink.lostLease(entry.getKey(), "its lease has more than " + Limits.LEASE_KEYS + " keys");
                } else {
                    deliver(entry, sink);
                }
            }
            if (!page.getMore() || page.getKvsCount() == 0) {
                return;
            }
            long fitting = (long) page.getKvsCount() * PAGE_BYTES / page.getSerializedSize();
            request.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(ZERO))
                    .setLimit(Math.max(1, Math.min(fitting, Math.min(PAGE_KEYS, 4 * request.getLimit()))));
            page = page(request);
        }
    }

    /** etcd has no limit in bytes, so a page that is too large is read again with fewer keys. */
    private RangeResponse page(RangeRequest.Builder request) {
        while (true) {
            try {
                return range(request, server.bulkTimeoutMillis());
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || request.getLimit() == 1) {
                    throw failure(e.getStatus());
                }
                request.setLimit(Math.max(1, request.getLimit() / 16));
            }
        }
    }

    private RangeResponse range(RangeRequest.Builder request, int timeoutMillis) {
        return call(to -> KVGrpc.newBlockingStub(to)
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                .range(request.build()));
    }

    private LeaseTimeToLiveResponse timeToLive(long lease) {
        try {
            return call(to -> LeaseGrpc.newBlockingStub(to)
                    .withDeadlineAfter(server.bulkTimeoutMillis(), TimeUnit.MILLISECONDS)
                    .leaseTimeToLive(
                            LeaseTimeToLiveRequest.newBuilder().setID(lease).build()));
        } catch (StatusRuntimeException e) {
            throw failure(e.getStatus());
        }
    }

    private <R> R call(Function<Channel, R> request) {
        boolean hadToken = !token.isEmpty();
        try {
            return request.apply(authenticated());
        } catch (StatusRuntimeException e) {
            if (!hadToken || !isDenial(e.getStatus())) {
                throw e;
            }
            // Tokens expire, and do not survive a restart of etcd.
            token = "";
            return call(request);
        }
    }

    private Channel authenticated() {
        String[] login = server.credential().get().split(":", 2);
        Metadata headers = new Metadata();
        // Otherwise a watch on a partitioned member would silently receive nothing.
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        if (login.length == 2) {
            if (token.isEmpty()) {
                token = AuthGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(server.timeoutMillis(), TimeUnit.MILLISECONDS)
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName(login[0])
                                .setPassword(login[1])
                                .build())
                        .getToken();
            }
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private void deliver(KeyValue entry, Source.Sink sink) {
        ByteString key = entry.getKey();
        Expiry lease = entry.getLease() == 0 ? null : leases.get(entry.getLease());
        if (entry.getLease() != 0 && lease == null) {
            sink.ephemeral(key);
        } else if (lease != null && !EtcdLeases.fits(lease)) {
            sink.lostLease(
                    key, "its lease has a negative id, or a TTL above " + Limits.LEASE_TTL_MAX.toDays() + " days");
        } else if (key.size() > Limits.KEY_BYTES) {
            sink.omit(key, "the key is longer than " + Limits.KEY_BYTES + " bytes");
        } else if (2L * key.size() + entry.getValue().size() + REQUEST_OVERHEAD_BYTES > Limits.REQUEST_BYTES) {
            sink.omit(key, "a value of " + entry.getValue().size() + " bytes does not fit a request of 1.5 MiB");
        } else {
            sink.put(new Entry(
                    key,
                    entry.getValue(),
                    ByteString.EMPTY,
                    EntryMetadata.ofKey(entry.getCreateRevision(), entry.getModRevision(), entry.getVersion()),
                    lease));
        }
    }

    @Override
    public boolean hasForgotten(ByteString key, long revision) {
        try {
            return range(
                                    RangeRequest.newBuilder()
                                            .setKey(key)
                                            .setRevision(revision)
                                            .setCountOnly(true),
                                    server.bulkTimeoutMillis())
                            .getCount()
                    == 0;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.OUT_OF_RANGE) {
                // A compacted history shows nothing.
                return false;
            }
            throw failure(e.getStatus());
        }
    }

    @Override
    public void follow(Source.ChangeSink sink) {
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request.getCreateRequestBuilder()
                .setKey(start)
                .setRangeEnd(end)
                .setStartRevision(scanRevision + 1)
                .setFragment(true);
        BlockingClientCall<WatchRequest, WatchResponse> watch =
                ClientCalls.blockingBidiStreamingCall(authenticated(), WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        try {
            boolean open = watch.write(request.build());
            long startNanos = System.nanoTime();
            while (open && !leases.missedRenewalSince(startNanos)) {
                open = collect(watch, sink);
                sink.flush();
                sink.renewed(leases.renewed());
            }
        } catch (StatusException e) {
            // After a denial, the next scan logs in again or fails.
            if (!isDenial(e.getStatus())) {
                throw failure(e.getStatus());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } finally {
            watch.cancel("the migration no longer watches", null);
        }
    }

    /** Delivers the events of one interval. Returns false if etcd has closed the watch, as it does after a compaction. */
    private boolean collect(BlockingClientCall<WatchRequest, WatchResponse> watch, Source.ChangeSink sink)
            throws InterruptedException, StatusException {
        long endNanos = System.nanoTime() + FLUSH_NANOS;
        try {
            for (long left = FLUSH_NANOS; left > 0; left = endNanos - System.nanoTime()) {
                WatchResponse response = watch.read(left, TimeUnit.NANOSECONDS);
                if (response == null || response.getCanceled() || response.getCompactRevision() != 0) {
                    return false;
                }
                for (Event event : response.getEventsList()) {
                    if (event.getType() == Event.EventType.DELETE) {
                        sink.delete(event.getKv().getKey());
                    } else {
                        deliver(event.getKv(), sink);
                    }
                }
            }
        } catch (TimeoutException e) {
            // The interval is over.
        }
        return true;
    }

    /** etcd reports a missing user and a wrong password as invalid arguments. */
    private static boolean isDenial(Status status) {
        return switch (status.getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT, FAILED_PRECONDITION -> true;
            default -> false;
        };
    }

    private LocalFailure failure(Status status) {
        String reason = Objects.requireNonNullElse(
                status.getDescription(), status.getCode().name());
        if (reason.endsWith("user name is empty")) {
            return server.denied("requires authentication; pass --source-credential FILE");
        }
        Throwable cause = status.getCause();
        if (cause == null) {
            return isDenial(status) ? server.denied(reason) : server.unavailable(reason);
        }
        // The text of an HTTP/1 response looks like an oversized HTTP/2 frame.
        return String.valueOf(cause.getMessage()).startsWith("FRAME_SIZE_ERROR")
                ? server.unavailable("does not respond like etcd")
                : server.unavailable(cause);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
