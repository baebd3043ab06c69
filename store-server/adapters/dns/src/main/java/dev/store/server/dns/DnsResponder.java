package dev.store.server.dns;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.Authorizer;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Turns the bytes of a DNS query, valid or not, into the bytes of a response. */
final class DnsResponder {
    private static final Logger LOG = LoggerFactory.getLogger(DnsResponder.class);

    /** The UDP payload limit for a client that does not use EDNS. */
    static final int PLAIN_UDP_BYTES = 512;

    /** The largest payload that avoids IP fragmentation. It also limits amplification attacks. */
    static final int SAFE_UDP_BYTES = 1_232;

    /** Clients on loopback get the payload size that they ask for, up to this limit. */
    private static final int LOCAL_UDP_BYTES = 8_192;

    private static final int TCP_BYTES = 65_535;

    /** The maximum number of queries that wait, for example for permissions that this member has not loaded yet. */
    private static final int MAX_WAITING = 1_000;

    private static final int HEADER_BYTES = 12;
    private static final String DNS = "dns";

    private final DnsZone zone;
    private final DnsMetrics metrics;
    private final AtomicInteger waiting = new AtomicInteger();

    DnsResponder(DnsZone zone, DnsMetrics metrics) {
        this.zone = zone;
        this.metrics = metrics;
    }

    /**
     * Completes with the response, or with null if the packet gets none. Never fails.
     *
     * @param local the address at which the query arrived
     * @param udp whether the response must fit in one packet
     */
    CompletableFuture<byte @Nullable []> respond(byte[] bytes, InetAddress from, InetAddress local, boolean udp) {
        // Replying to a response could start an endless loop.
        if (bytes.length < HEADER_BYTES || bytes[2] < 0) {
            return CompletableFuture.completedFuture(null);
        }
        Message query;
        try {
            query = new Message(bytes);
        } catch (IOException | RuntimeException e) {
            metrics.count(Rcode.FORMERR);
            return CompletableFuture.completedFuture(
                    DnsResponseBuilder.formatError((bytes[0] & 0xff) << 8 | (bytes[1] & 0xff), bytes[2]));
        }
        CompletableFuture<DnsResponseBuilder> reply = respond(query, from, local, udp);
        if (!reply.isDone()) {
            if (waiting.incrementAndGet() > MAX_WAITING) {
                waiting.decrementAndGet();
                return CompletableFuture.completedFuture(
                        countAndEncode(DnsResponseBuilder.error(query, Rcode.SERVFAIL)));
            }
            reply = reply.whenComplete((done, failure) -> waiting.decrementAndGet());
        }
        return reply.exceptionally(failure -> DnsResponseBuilder.error(query, code(failure)))
                .thenApply(this::countAndEncode);
    }

    private CompletableFuture<DnsResponseBuilder> respond(
            Message query, InetAddress from, InetAddress local, boolean udp) {
        int errorCode = errorCode(query);
        if (errorCode != Rcode.NOERROR) {
            return CompletableFuture.completedFuture(DnsResponseBuilder.error(query, errorCode));
        }
        try {
            DnsResponseBuilder reply = new DnsResponseBuilder(query, udp ? udpBytes(query.getOPT(), from) : TCP_BYTES);
            Caller caller = Caller.anonymous(address(from), DNS).as(Authorizer.DNS_USER, 0);
            return zone.resolve(
                    new DnsQuery(caller, local, reply, query.getQuestion().getType()));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private byte[] countAndEncode(DnsResponseBuilder reply) {
        metrics.count(reply.code());
        return reply.bytes();
    }

    /** The error code for a query that is malformed or unsupported; {@code NOERROR} for any other query. */
    private static int errorCode(Message query) {
        if (query.getHeader().getOpcode() != Opcode.QUERY) {
            return Rcode.NOTIMP;
        }
        Record question = query.getQuestion();
        if (question == null || query.getHeader().getCount(Section.QUESTION) != 1) {
            return Rcode.FORMERR;
        }
        OPTRecord extension = query.getOPT();
        if (extension != null && extension.getVersion() > 0) {
            return Rcode.BADVERS;
        }
        boolean whole = question.getType() == Type.AXFR || question.getType() == Type.IXFR;
        boolean internet = question.getDClass() == DClass.IN || question.getDClass() == DClass.ANY;
        return whole || !internet || query.getHeader().getFlag(Flags.TC) ? Rcode.REFUSED : Rcode.NOERROR;
    }

    private static int udpBytes(@Nullable OPTRecord extension, InetAddress from) {
        int wanted = extension == null ? PLAIN_UDP_BYTES : Math.max(PLAIN_UDP_BYTES, extension.getPayloadSize());
        return Math.min(wanted, from.isLoopbackAddress() ? LOCAL_UDP_BYTES : SAFE_UDP_BYTES);
    }

    private static int code(Throwable failure) {
        Throwable cause = GrpcErrors.unwrap(failure);
        ErrorCode code = GrpcErrors.fromGrpc(cause).code();
        if (code == ErrorCode.PERMISSION_DENIED || code == ErrorCode.UNAUTHENTICATED) {
            return Rcode.REFUSED;
        }
        LOG.atLevel(code == ErrorCode.INTERNAL ? Level.ERROR : Level.DEBUG)
                .setCause(cause)
                .log("DNS query failed");
        return Rcode.SERVFAIL;
    }

    private static String address(InetAddress from) {
        String address = from.getHostAddress();
        // The zone of an IPv6 address only names a local network interface.
        int zone = address.indexOf('%');
        return zone < 0 ? address : address.substring(0, zone);
    }
}
