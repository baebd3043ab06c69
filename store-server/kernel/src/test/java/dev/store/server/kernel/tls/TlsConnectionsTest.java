package dev.store.server.kernel.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.MemberTls;
import dev.store.server.testing.TestCa;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the handshake limit, and the closing of connections whose certificate is no longer valid. */
class TlsConnectionsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> ended = new ArrayList<>();
    private final TlsConnections connections = new TlsConnections(
            () -> {
                throw new AssertionError("no certificate was presented");
            },
            chain -> false,
            nanos::get,
            Clock.systemUTC());

    private MemberTls.Connection begin(String name) {
        return connections.begins(name, () -> ended.add(name));
    }

    private MemberTls.Connection fill() {
        MemberTls.Connection first = begin("first");
        for (int i = 1; i < TlsConnections.MAX_HANDSHAKES; i++) {
            begin("other");
        }
        assertThat(ended).isEmpty();
        return first;
    }

    @Test
    void aSlowHandshakeIsClosedAtTheLimit() {
        fill();
        nanos.addAndGet(TlsConnections.TIMEOUT_NANOS);
        begin("next");
        assertThat(ended).containsExactly("first");
    }

    @Test
    void aNewHandshakeIsRejectedAtTheLimitIfNoneIsSlow() {
        fill();
        begin("next");
        assertThat(ended).containsExactly("next");
    }

    @Test
    void newHandshakesWaitOnlyWhileSlowOnesComplete() throws GeneralSecurityException {
        List<MemberTls.Connection> slow = Stream.generate(() -> begin("slow"))
                .limit(TlsConnections.MAX_HANDSHAKES)
                .toList();
        assertThat(connections.isNearlyFull()).isTrue();
        nanos.addAndGet(TlsConnections.TIMEOUT_NANOS);

        for (MemberTls.Connection one : slow.subList(0, TlsConnections.PROGRESS_BATCH)) {
            assertThat(connections.isNearlyFull()).isFalse();
            one.established(SSLContext.getDefault().createSSLEngine().getSession());
        }
        assertThat(connections.isNearlyFull()).isTrue();
        nanos.addAndGet(3 * TlsConnections.TIMEOUT_NANOS);
        assertThat(connections.isNearlyFull()).isFalse();
    }

    @Test
    void aFinishedHandshakeFreesItsSlot() {
        fill().closed();
        begin("next");
        assertThat(ended).isEmpty();
    }

    @Test
    void removingACaClosesItsConnections(@TempDir Path directory) throws IOException {
        TestCa partner = new TestCa(directory, "partner");
        TestCa own = new TestCa(directory, "ca");
        own.write("node", "CN=node", List.of("n1.member.store"));
        TlsCredentials alone = TlsCredentialsTest.read(own.settings("node", "require"));
        Files.writeString(
                directory.resolve("ca.crt"),
                own.ca().getCertificatePEM() + partner.ca().getCertificatePEM());
        AtomicReference<TlsCredentials> now =
                new AtomicReference<>(TlsCredentialsTest.read(own.settings("node", "require")));
        TlsConnections open = new TlsConnections(now::get, chain -> false, nanos::get, Clock.systemUTC());
        X509Certificate adapter = partner.issue("CN=guest", builder -> builder).getCertificate();
        SSLSession session = (SSLSession) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SSLSession.class}, (proxy, method, arguments) ->
                        new Certificate[] {adapter});
        open.begins("guest", () -> ended.add("guest")).established(session);

        open.check();
        assertThat(ended).isEmpty();
        now.set(alone);
        open.check();
        assertThat(ended).containsExactly("guest");
    }

    @Test
    void anExpiredCertificateClosesTheConnectionOfAClientButNotThatOfAMember(@TempDir Path directory) {
        TestCa own = new TestCa(directory, "ca");
        X509Certificate member =
                own.write("node", "CN=node", List.of("n1.member.store")).getCertificate();
        X509Certificate client = own.issue("CN=alice", builder -> builder).getCertificate();
        TlsCredentials credentials = TlsCredentialsTest.read(own.settings("node", "require"));
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        InstantSource time = now::get;
        TlsConnections open = new TlsConnections(
                () -> credentials, chain -> chain.contains(member), nanos::get, time.withZone(ZoneOffset.UTC));
        open.begins("member", () -> ended.add("member")).established(session(member));
        open.begins("client", () -> ended.add("client")).established(session(client));
        open.closeExpired();
        assertThat(ended).isEmpty();

        now.set(Instant.now().plus(Duration.ofDays(91)));
        open.closeExpired();
        assertThat(ended).containsExactly("client");

        // A resumed session is established without a handshake that could refuse it.
        open.begins("resumed", () -> ended.add("resumed")).established(session(client));
        assertThat(ended).containsExactly("client", "resumed");
    }

    @Test
    void aFailedHandshakeIsDescribedEvenIfItsCauseHasNoMessage() {
        assertThat(TlsConnections.describe(new SSLException("bad record", new IOException())))
                .isEqualTo("bad record");
        assertThat(TlsConnections.describe(
                        new SSLException("Insufficient buffer remaining for AEAD cipher fragment (2). Needs more")))
                .contains("may not trust");
        assertThat(TlsConnections.describe(new SSLException("error:1:SSL routines:OPENSSL_internal:BAD_PACKET_LENGTH")))
                .contains("may not trust");
        assertThat(TlsConnections.describe(new IOException())).isEqualTo("IOException");
        assertThat(TlsConnections.describe(new SSLException(new ClosedChannelException())))
                .contains("closed the connection");
    }

    static SSLSession session(X509Certificate peer) {
        return (SSLSession) Proxy.newProxyInstance(
                TlsConnectionsTest.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> new Certificate[] {peer});
    }
}
