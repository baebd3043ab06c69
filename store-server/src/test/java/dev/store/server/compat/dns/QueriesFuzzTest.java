package dev.store.server.compat.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.Fuzz;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** Fuzzes the DNS responder. Any packet gets a response or is dropped, and never causes an exception. */
class QueriesFuzzTest {
    private final Asked dns = new Asked().with("web", Asked.at("10.0.0.1", 80, "http", "green"));

    @Test
    void damagedQueriesAreAnsweredWithoutFailing() throws IOException {
        Fuzz.damage(
                List.of(
                        text(Asked.query("_http._tcp.web.service.store.", Type.SRV, 1_232)),
                        text(Asked.query("0a000001.addr.consul.", Type.A)),
                        text(Asked.query("1.0.0.10.in-addr.arpa.", Type.PTR)),
                        text(Asked.query("green.web.service.default.ns.dc1.dc.store.", Type.ANY))),
                text -> {
                    byte[] answer = dns.responder()
                            .answer(
                                    text.getBytes(StandardCharsets.ISO_8859_1),
                                    InetAddress.getLoopbackAddress(),
                                    InetAddress.getLoopbackAddress(),
                                    true)
                            .join();
                    if (answer != null) {
                        assertThat(new Message(answer).getRcode()).isNotEqualTo(Rcode.SERVFAIL);
                    }
                });
    }

    /** Encodes a query as a string with one character for each byte. */
    private static String text(Message query) {
        return new String(query.toWire(), StandardCharsets.ISO_8859_1);
    }
}
