package dev.store.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Instance;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests the responses to DNS queries, with services in memory. */
class DnsResponderTest {
    private final InMemoryDns dns = new InMemoryDns()
            .with(
                    "web",
                    InMemoryDns.at("10.0.0.1", 80, "http", "green"),
                    InMemoryDns.at("10.0.0.2", 81, "http", "Blue"),
                    InMemoryDns.at("fd00::3", 82, "grpc"))
            .with("com.acme.Pay", InMemoryDns.at("10.0.0.4", 90, ""))
            .with("outside", InMemoryDns.at("db.example.com", 5432, ""))
            .with("empty");

    @Test
    void aServiceResolvesToTheAddressesOfItsInstances() throws IOException {
        assertThat(dns.answerRecords("web.service.store.", Type.A)).containsExactly("A 10.0.0.1", "A 10.0.0.2");
        assertThat(dns.answerRecords("web.service.consul.", Type.AAAA)).containsExactly("AAAA fd00:0:0:0:0:0:0:3");
        assertThat(dns.answerRecords("web.service.store.", Type.ANY)).hasSize(3);
        assertThat(dns.respond("web.service.store.", Type.A)
                        .getSection(Section.ANSWER)
                        .get(0)
                        .getTTL())
                .isEqualTo(7);
    }

    @Test
    void aServiceIsFoundByConsulsForms() throws IOException {
        List<String> both = List.of("A 10.0.0.1", "A 10.0.0.2");
        for (String name : List.of(
                "web.service.dc1.consul.",
                "web.service.dc1.dc.consul.",
                "web.service.default.ns.dc1.consul.",
                "_web._tcp.service.consul.",
                "_web._tcp.consul.",
                "_http._tcp.web.service.consul.",
                "WeB.sErViCe.CoNsUl.")) {
            assertThat(dns.answerRecords(name, Type.A)).as(name).isEqualTo(both);
        }
        assertThat(dns.answerRecords("blue.web.service.store.", Type.A)).containsExactly("A 10.0.0.2");
        assertThat(dns.answerRecords("_web._green.service.store.", Type.A)).containsExactly("A 10.0.0.1");
        assertThat(dns.answerRecords("com.acme.pay.service.store.", Type.A)).containsExactly("A 10.0.0.4");
    }

    @Test
    void srvRecordsComeWithTheAddressesOfTheirTargets() throws IOException {
        Message response = dns.respond("_grpc._tcp.web.service.store.", Type.SRV);

        assertThat(dns.answerRecords("_http._tcp.web.service.store.", Type.SRV))
                .containsExactly("SRV 1 100 80 0a000001.addr.store.", "SRV 1 100 81 0a000002.addr.store.");
        assertThat(dns.answerRecords("web.service.store.", Type.SRV)).hasSize(3);
        assertThat(response.getSection(Section.ADDITIONAL)).singleElement().satisfies(record -> {
            assertThat(record.rdataToString()).isEqualTo("fd00:0:0:0:0:0:0:3");
            assertThat(dns.answerRecords(record.getName().toString(), Type.AAAA))
                    .containsExactly("AAAA fd00:0:0:0:0:0:0:3");
        });
        assertThat(dns.answerRecords("0a000001.addr.store.", Type.A)).containsExactly("A 10.0.0.1");
    }

    @Test
    void aNodeIsFoundByItsName() throws IOException {
        assertThat(dns.answerRecords("node-80.node.store.", Type.A)).containsExactly("A 10.0.0.1");
        assertThat(dns.respond("node-1.node.store.", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void anInstanceWithAHostNameIsACname() throws IOException {
        assertThat(dns.answerRecords("outside.service.store.", Type.A)).containsExactly("CNAME db.example.com.");
        assertThat(dns.answerRecords("outside.service.store.", Type.SRV))
                .containsExactly("SRV 1 100 5432 db.example.com.");
    }

    @Test
    void missingNamesGetAnAuthoritativeNegativeResponse() throws IOException {
        for (String name :
                List.of("none.service.store.", "empty.service.store.", "red.web.service.store.", "a.b.store.")) {
            Message response = dns.respond(name, Type.A);
            assertThat(response.getRcode()).as(name).isEqualTo(Rcode.NXDOMAIN);
            assertThat(response.getSection(Section.AUTHORITY).get(0).getType()).isEqualTo(Type.SOA);
            assertThat(response.getHeader().getFlag(Flags.AA)).isTrue();
        }
        // These have names below them, or records of other types.
        for (String name : List.of("service.store.", "_tcp.service.store.", "com.acme.pay.service.store.")) {
            Message response = dns.respond(name, Type.AAAA);
            assertThat(response.getRcode()).as(name).isEqualTo(Rcode.NOERROR);
            assertThat(response.getSection(Section.AUTHORITY)).hasSize(1);
        }
        assertThat(dns.answerRecords("store.", Type.SOA)).hasSize(1);
    }

    @Test
    void responsesAreTruncatedToFitAndShuffled() throws IOException {
        dns.with(
                "many",
                IntStream.range(0, 1_000)
                        .mapToObj(i -> InMemoryDns.at("10.1." + i / 250 + "." + i % 250, 80, ""))
                        .toArray(Instance.Builder[]::new));
        InetAddress far = InetAddress.getByName("192.0.2.1");
        Set<String> first = new HashSet<>();

        for (int type : new int[] {Type.A, Type.SRV}) {
            for (int bytes : new int[] {0, 900, 4_096}) {
                Message query = bytes == 0
                        ? InMemoryDns.query("many.service.store.", type)
                        : InMemoryDns.query("many.service.store.", type, bytes);
                int limit = Math.min(1_232, Math.max(512, bytes));
                byte[] response = dns.respond(query, far, true);
                Message read = new Message(response);
                assertThat(response.length).isBetween(limit - 60, limit);
                assertThat(read.getHeader().getFlag(Flags.TC)).isTrue();
                assertThat(read.getOPT() == null).isEqualTo(bytes == 0);
                first.add(read.getSection(Section.ANSWER).get(0).rdataToString());
            }
        }
        Message whole = new Message(dns.respond(InMemoryDns.query("many.service.store.", Type.A), far, false));

        assertThat(first).hasSizeGreaterThan(3);
        assertThat(whole.getSection(Section.ANSWER)).hasSize(1_000);
        assertThat(whole.getHeader().getFlag(Flags.TC)).isFalse();
    }

    @Test
    void foreignAndUnsupportedQueriesAreRefused() throws IOException {
        Message update = InMemoryDns.query("web.service.store.", Type.A);
        update.getHeader().setOpcode(Opcode.UPDATE);
        Message later = InMemoryDns.query("web.service.store.", Type.A);
        later.addRecord(new OPTRecord(512, 0, 1), Section.ADDITIONAL);
        Message chaos = Message.newQuery(Record.newRecord(Name.fromString("web.service.store."), Type.TXT, DClass.CH));
        Message response = InMemoryDns.query("web.service.store.", Type.A);
        response.getHeader().setFlag(Flags.QR);

        assertThat(dns.respond("example.com.", Type.A).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(dns.respond("store.", Type.AXFR).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(dns.respond(update).getRcode()).isEqualTo(Rcode.NOTIMP);
        assertThat(dns.respond(later).getRcode()).isEqualTo(Rcode.BADVERS);
        assertThat(dns.respond(chaos).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(dns.responder()
                        .respond(
                                response.toWire(),
                                InetAddress.getLoopbackAddress(),
                                InetAddress.getLoopbackAddress(),
                                true)
                        .join())
                .isNull();
    }
}
