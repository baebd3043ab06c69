package dev.store.server.dns;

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
    private final InMemoryDns dns = new InMemoryDns().with("web", InMemoryDns.at("10.0.0.1", 80, "http", "green"));

    @Test
    void malformedQueriesNeverCauseAnException() throws IOException {
        Fuzz.damage(
                List.of(
                        text(InMemoryDns.query("_http._tcp.web.service.store.", Type.SRV, 1_232)),
                        text(InMemoryDns.query("0a000001.addr.consul.", Type.A)),
                        text(InMemoryDns.query("1.0.0.10.in-addr.arpa.", Type.PTR)),
                        text(InMemoryDns.query("green.web.service.default.ns.dc1.dc.store.", Type.ANY))),
                text -> {
                    byte[] response = dns.responder()
                            .respond(
                                    text.getBytes(StandardCharsets.ISO_8859_1),
                                    InetAddress.getLoopbackAddress(),
                                    InetAddress.getLoopbackAddress(),
                                    true)
                            .join();
                    if (response != null) {
                        assertThat(new Message(response).getRcode()).isNotEqualTo(Rcode.SERVFAIL);
                    }
                });
    }

    /** Encodes a query as a string with one character for each byte. */
    private static String text(Message query) {
        return new String(query.toWire(), StandardCharsets.ISO_8859_1);
    }
}
