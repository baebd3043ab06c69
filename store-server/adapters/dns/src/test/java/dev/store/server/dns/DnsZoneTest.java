package dev.store.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ReportedCheck;
import dev.store.server.discovery.directory.Instances;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Tests Consul's name forms and the rules of the DNS RFCs, with services in memory. */
class DnsZoneTest {
    private final InMemoryDns dns = new InMemoryDns()
            .with(
                    "web",
                    InMemoryDns.at("10.0.0.1", 80, "http", "green", "v1.2.3").setNode("host.example.com"))
            .with("com.acme.Pay", InMemoryDns.at("10.0.0.4", 90, "", "v1.2"));

    @Test
    void anotherDatacenterGetsNoRecordsOfThisOne() throws IOException {
        for (String name : List.of(
                "web.service.staging.consul.", "web.service.staging.store.", "host.example.com.node.staging.consul.")) {
            assertThat(dns.respond(name, Type.A).getRcode()).as(name).isEqualTo(Rcode.SERVFAIL);
        }
    }

    @Test
    void everySuffixOfAResolvableNameExists() throws IOException {
        for (String full : List.of(
                "web.service.dc1.consul.",
                "web.service.default.ns.store.",
                "web.service.default.ns.dc1.dc.store.",
                "_http._tcp.web.service.store.",
                "_http._tcp.green.web.service.store.",
                "_web._green.service.store.",
                "_web._green.default.ns.dc1.consul.",
                "v1.2.3.web.service.consul.",
                "v1.2.com.acme.pay.service.consul.",
                "host.example.com.node.dc1.consul.",
                "0a000001.addr.dc1.consul.")) {
            assertThat(dns.answerRecords(full, Type.A)).as(full).hasSize(1);
            for (Name name = new Name(Name.fromString(full), 1); name.labels() > 1; name = new Name(name, 1)) {
                assertThat(dns.respond(name.toString(), Type.A).getRcode())
                        .as("%s above %s", name, full)
                        .isEqualTo(Rcode.NOERROR);
            }
        }
    }

    @Test
    void namesWithoutChildrenDoNotExist() throws IOException {
        for (String name : List.of(
                "v1.web.service.store.",
                "_tcp.none.service.store.",
                "me.pay.service.store.",
                "ample.com.node.store.",
                "web.query.consul.")) {
            assertThat(dns.respond(name, Type.A).getRcode()).as(name).isEqualTo(Rcode.NXDOMAIN);
        }
    }

    @Test
    void aTagTakesPrecedenceOverAServiceWithTheSameLabels() throws IOException {
        dns.with("green.web", InMemoryDns.at("10.0.0.8", 80, "")).with("red.web", InMemoryDns.at("10.0.0.9", 80, ""));

        assertThat(dns.answerRecords("green.web.service.store.", Type.A)).containsExactly("A 10.0.0.1");
        assertThat(dns.answerRecords("red.web.service.store.", Type.A)).containsExactly("A 10.0.0.9");
    }

    @Test
    void servicesThatDifferInLetterCaseShareAName() throws IOException {
        dns.with("Web", InMemoryDns.at("10.0.0.2", 80, ""));

        assertThat(dns.answerRecords("wEb.service.store.", Type.A)).containsExactly("A 10.0.0.1", "A 10.0.0.2");
    }

    @Test
    void protectionDoesNotKeepAnInstanceWhoseOwnerReportedAFailure() throws IOException {
        dns.withStates("reported", critical("own"))
                .withStates("unreachable", critical("heartbeat"))
                .withStates("registered-by-consul", critical("heartbeat").setFromInterface("consul"));

        assertThat(dns.respond("reported.service.store.", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(dns.respond("registered-by-consul.service.store.", Type.A).getRcode())
                .isEqualTo(Rcode.NXDOMAIN);
        assertThat(dns.answerRecords("unreachable.service.store.", Type.A)).containsExactly("A 10.0.0.5");
    }

    private static InstanceState.Builder critical(String check) {
        return InstanceState.newBuilder()
                .setInstance(InMemoryDns.at("10.0.0.5", 80, "")
                        .addChecks(Check.newBuilder().setName("own").setReported(ReportedCheck.getDefaultInstance())))
                .setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                .addChecks(CheckState.newBuilder().setName(check).setStatus(HealthStatus.HEALTH_STATUS_CRITICAL));
    }

    @Test
    void aNodeHasItsOwnAddressAndAReverseName() throws IOException {
        dns.with(
                "db",
                InMemoryDns.at("10.0.0.6", 5432, "")
                        .setNode("ext")
                        .putAdapterFields(Instances.CONSUL_NODE_ADDRESS, "fd00::7"));

        assertThat(dns.answerRecords("ext.node.consul.", Type.ANY)).containsExactly("AAAA fd00:0:0:0:0:0:0:7");
        assertThat(dns.answerRecords("7" + ".0".repeat(29) + ".d.f.ip6.arpa.", Type.PTR))
                .containsExactly("PTR ext.node.dc1.consul.");
        assertThat(dns.answerRecords("6.0.0.10.in-addr.arpa.", Type.PTR)).containsExactly("PTR db.service.dc1.consul.");
        assertThat(dns.respond("99.0.0.10.in-addr.arpa.", Type.PTR).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(dns.respond("0.10.in-addr.arpa.", Type.PTR).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void taggedAddressesAndNodeMetadataAreServed() throws IOException {
        String node = "{\"TaggedAddresses\":{\"lan_ipv6\":\"fd00::8\"},\"Meta\":{\"rack\":\"a\"}}";
        dns.with(
                "dual",
                InMemoryDns.at("10.0.0.8", 1, "")
                        .setNode("both")
                        .putAdapterFields("consul.node", node)
                        .putAdapterFields("consul.taggedAddresses", "{\"lan_ipv6\":{\"Address\":\"fd00::9\"}}"));

        assertThat(dns.answerRecords("dual.service.consul.", Type.A)).containsExactly("A 10.0.0.8");
        assertThat(dns.answerRecords("dual.service.consul.", Type.AAAA)).containsExactly("AAAA fd00:0:0:0:0:0:0:9");
        assertThat(dns.answerRecords("both.node.consul.", Type.AAAA)).containsExactly("AAAA fd00:0:0:0:0:0:0:8");
        assertThat(dns.answerRecords("both.node.consul.", Type.TXT))
                .singleElement()
                .asString()
                .contains("rack=a");
    }

    @Test
    void theVotingMembersAreTheServiceConsul() throws IOException {
        assertThat(dns.answerRecords("consul.service.consul.", Type.A)).containsExactly("A 10.9.0.1");
        assertThat(dns.answerRecords("consul.service.consul.", Type.SRV))
                .containsExactly("SRV 1 1 7401 10.9.0.1.node.dc1.consul.");
        assertThat(dns.answerRecords("10.9.0.1.node.dc1.consul.", Type.A)).containsExactly("A 10.9.0.1");
    }

    @Test
    void theDomainHasANameServerWithAnAddress() throws IOException {
        Message response = dns.respond("store.", Type.NS);

        assertThat(dns.answerRecords("store.", Type.NS)).containsExactly("NS ns.store.");
        assertThat(response.getSection(Section.ADDITIONAL)).hasSize(1);
        assertThat(dns.answerRecords("ns.store.", Type.A)).containsExactly("A 127.0.0.1");
    }

    @Test
    void anAliasComesWithItsAddress() throws IOException {
        dns.with("inside", InMemoryDns.at("web.service.consul", 1, ""))
                .with("outside", InMemoryDns.at("known.example.com", 2, ""))
                .with("ping", InMemoryDns.at("pong.service.consul", 3, ""))
                .with("pong", InMemoryDns.at("ping.service.consul", 4, ""));

        assertThat(dns.answerRecords("inside.service.consul.", Type.A))
                .containsExactly("A 10.0.0.1", "CNAME web.service.consul.");
        assertThat(dns.respond("inside.service.consul.", Type.SRV).getSection(Section.ADDITIONAL))
                .hasSize(1);
        assertThat(dns.answerRecords("outside.service.consul.", Type.A))
                .containsExactly("A 192.0.2.7", "CNAME known.example.com.");
        assertThat(dns.answerRecords("outside.service.consul.", Type.AAAA))
                .containsExactly("AAAA 2001:db8:0:0:0:0:0:7", "CNAME known.example.com.");
        assertThat(dns.answerRecords("ping.service.consul.", Type.A))
                .containsExactly("CNAME ping.service.consul.", "CNAME pong.service.consul.");
    }

    @Test
    void theWeightsOfOneReplyShareAScale() throws IOException {
        dns.withStates("alone", fromConsul(InMemoryDns.at("10.0.0.1", 1, "").setWeight(50_000)))
                .withStates(
                        "mixed",
                        fromConsul(InMemoryDns.at("10.0.0.1", 1, "")),
                        InstanceState.newBuilder().setInstance(InMemoryDns.at("10.0.0.1", 2, "")))
                .withStates(
                        "lowered",
                        fromConsul(InMemoryDns.at("10.0.0.1", 1, "")),
                        fromConsul(InMemoryDns.at("10.0.0.1", 2, "").setWeight(5)))
                .with(
                        "heavy",
                        InMemoryDns.at("10.0.0.1", 1, "").setWeight(6_553_500),
                        InMemoryDns.at("10.0.0.1", 2, "").setWeight(1));

        assertThat(dns.answerRecords("alone.service.consul.", Type.SRV))
                .containsExactly("SRV 1 500 1 0a000001.addr.dc1.consul.");
        assertThat(dns.answerRecords("mixed.service.store.", Type.SRV))
                .containsExactly("SRV 1 100 1 0a000001.addr.store.", "SRV 1 100 2 0a000001.addr.store.");
        assertThat(dns.answerRecords("lowered.service.store.", Type.SRV))
                .containsExactly("SRV 1 100 1 0a000001.addr.store.", "SRV 1 5 2 0a000001.addr.store.");
        assertThat(dns.answerRecords("heavy.service.store.", Type.SRV))
                .containsExactly("SRV 1 1 2 0a000001.addr.store.", "SRV 1 65535 1 0a000001.addr.store.");
    }

    private static InstanceState.Builder fromConsul(Instance.Builder instance) {
        return InstanceState.newBuilder().setInstance(instance).setFromInterface("consul");
    }

    @Test
    void longNodeMetadataIsSplitIntoStrings() {
        TXTRecord record = (TXTRecord) NodeMetadata.record(Name.root, 0, "a=b", "x".repeat(300));

        assertThat(record.getStrings()).containsExactly("a`=b=" + "x".repeat(250), "x".repeat(50));
    }
}
