package dev.store.compat.differential.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.compat.differential.Comparison;
import dev.store.compat.differential.FuzzSettings;
import dev.store.compat.differential.consul.ConsulHttp;
import dev.store.compat.differential.consul.ConsulPair;
import dev.store.compat.differential.dns.DnsClient.Transport;
import dev.store.harness.Await;
import dev.store.harness.Ports;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Registers the same services in Store and in a real Consul, and compares the responses of their DNS ports. */
class DnsDifferentialIT {
    private static final List<Integer> TYPES = List.of(Type.A, Type.AAAA, Type.SRV, Type.ANY);

    private static ConsulPair pair;
    private static DnsClient real;
    private static DnsClient store;

    private final Comparison comparison = Comparison.of("dns");

    @BeforeAll
    static void start() {
        store = new DnsClient(Ports.free());
        pair = ConsulPair.start(Map.of("dns.listen", "127.0.0.1:" + store.port()));
        real = new DnsClient(pair.consul().dnsPort());
    }

    @AfterAll
    static void stop() {
        pair.close();
    }

    @AfterEach
    void compare() {
        comparison.close();
    }

    @Test
    void servicesAreFoundByAllForms() {
        register("forms-1", "127.3.0.1", "'Service':'web','Port':80,'Tags':['green','v1.2']");
        register(
                "forms-2",
                "127.3.0.2",
                "'Service':'web','Port':81,'Address':'127.3.1.2','Weights':{'Passing':500,'Warning':7}");
        register("forms-3", "127.3.0.3", "'Service':'WEB','Address':'fd00::3','Tags':['Green']");

        for (String name : List.of(
                "web.service.consul",
                "WeB.SERVICE.dc1.consul",
                "green.web.service.consul",
                "v1.2.web.service.consul",
                "v1.web.service.consul",
                "_web._tcp.service.consul",
                "_web._green.service.dc1.consul",
                "none.service.consul",
                "web.query.consul",
                "web.connect.consul",
                "web.service.too.many.labels.consul")) {
            sameForAllTypes(name);
        }
        same("_web._tcp.consul", Type.SRV);
        same("_web._green.dc1.consul", Type.SRV);
        same("web.service.consul", Type.MX);
        same("7f030102.addr.dc1.consul", Type.A);
        same("fd000000000000000000000000000003.addr.consul", Type.AAAA);
        same("zzzzzzzz.addr.consul", Type.A);
    }

    @Test
    void nodesHaveAddressesMetadataAndReverseNames() {
        put("catalog/register", """
                {'Node':'Dual.example','Address':'127.4.0.1','TaggedAddresses':{'lan_ipv6':'fd00::41'},
                'NodeMeta':{'rack':'a`1','rfc1035-note':'bare'},'Service':{'Service':'on-dual','Port':1}}""");
        register("single", "127.4.0.2", """
                'Service':'tagged','Address':'127.4.1.2','TaggedAddresses':{'lan_ipv6':{'Address':'fd00::42'}}""");
        put("catalog/register", "{'Node':'empty','Address':'fd00::43'}");

        for (String name :
                List.of("dual.example.node", "single.node.dc1", "empty.node", "on-dual.service", "tagged.service")) {
            sameForAllTypes(name + ".consul");
        }
        same("dual.example.node.consul", Type.TXT);
        same("none.node.consul", Type.A);
        String last = "3.4" + ".0".repeat(28) + ".d.f.ip6.arpa";
        awaitIndex(last, Type.PTR);
        for (String name :
                List.of(last, "1.0.4.127.in-addr.arpa", "2.0.4.127.in-addr.arpa", "2.1.4.127.in-addr.arpa")) {
            same(name, Type.PTR);
        }
        differs("dns-additional-txt", "dual.example.node.consul", Type.A);
    }

    @Test
    void anInstanceIsReturnedUnlessItIsCriticalOrInMaintenance() {
        put("agent/service/register", """
                {'Name':'only','Address':'127.5.0.1','Port':1,'Weights':{'Passing':9,'Warning':2},'Check':{'TTL':'1h'}}""");
        sameForAllTypes("only.service.consul");
        for (String change : List.of(
                "check/pass/service:only",
                "check/warn/service:only",
                "check/fail/service:only",
                "check/pass/service:only",
                "service/maintenance/only?enable=true",
                "service/maintenance/only?enable=false",
                "service/deregister/only")) {
            put("agent/" + change, "");
            awaitAgentSync("only");
            sameForAllTypes("only.service.consul");
        }
    }

    /** Consul's agent copies its state to the catalog in the background. */
    private static void awaitAgentSync(String service) {
        Await.until(Await.TIMEOUT, "the agent's sync", () -> {
            int agent = pair.real().get("agent/health/service/name/" + service).status();
            String catalog = pair.real().get("health/service/" + service).body();
            int synced = !catalog.contains(service) ? 404 : catalog.contains("\"critical\"") ? 503 : 200;
            return agent == (synced == 200 && catalog.contains("\"warning\"") ? 429 : synced);
        });
    }

    @Test
    void aliasesWithinTheDomainAreFollowed() {
        register("alias-1", "127.6.0.1", "'Service':'target','Port':1");
        register("alias-2", "127.6.0.2", "'Service':'alias','Port':2,'Address':'target.service.consul'");
        register("alias-3", "alias.service.consul", "'Service':'chain','Port':3");
        register("alias-4", "127.6.0.4", "'Service':'itself','Port':4,'Address':'itself.service.consul'");
        register("alias-5", "127.6.0.5", "'Service':'dangling','Port':5,'Address':'none.service.consul'");

        for (String name :
                List.of("alias.service", "chain.service", "alias-3.node", "itself.service", "dangling.service")) {
            sameForAllTypes(name + ".consul");
        }
    }

    @Test
    void idsWithTheSameEndpointCountOnce() {
        register("twice", "127.10.0.1", "'Service':'twice','ID':'a','Port':1,'Weights':{'Passing':1,'Warning':1}");
        register("twice", "127.10.0.1", "'Service':'twice','ID':'b','Port':1,'Weights':{'Passing':2,'Warning':1}");

        comparison.same(
                "the number of SRV records",
                answerCount(real.query("twice.service.consul", Type.SRV, Transport.UDP)),
                answerCount(store.query("twice.service.consul", Type.SRV, Transport.UDP)));
    }

    @Test
    void theServersAreAService() {
        same("consul.service.consul", Type.A);
        same("127.0.0.1.node.consul", Type.A);
        same("1.0.0.127.in-addr.arpa", Type.PTR);
        Function<DnsClient, String> withoutPort = server -> DnsClient.print(
                        DnsClient.withoutExtras(server.query("consul.service.consul", Type.SRV, Transport.UDP)))
                .replaceFirst("(srv \\d+ \\d+) \\d+", "$1 PORT");
        comparison.same("SRV of the servers", withoutPort.apply(real), withoutPort.apply(store));
    }

    @Test
    void aRenamedServiceKeepsItsWarningWeightOnlyInStore() {
        String fields = "'ID':'renamed','Weights':{'Passing':5,'Warning':2},'Service':";
        put(
                "catalog/register",
                "{'Node':'renamed','Address':'127.9.0.1','Service':{" + fields
                        + "'before'},'Check':{'Name':'check','ServiceID':'renamed','Status':'warning'}}");
        same("before.service.consul", Type.SRV);

        register("renamed", "127.9.0.1", fields + "'after'");

        differs("dns-renamed-service", "after.service.consul", Type.SRV);
    }

    @Test
    void largeServicesAreCompleteOverTcp() {
        for (int i = 1; i <= 40; i++) {
            register(
                    "large", "127.7.0.1", "'Service':'large','ID':'" + i + "','Port':80,'Address':'127.7.1." + i + "'");
        }

        same("large.service.consul", Type.A, Transport.UDP);
        same("large.service.consul", Type.A, Transport.TCP);
        same("large.service.consul", Type.SRV, Transport.TCP);
        comparison.differs(
                "dns-udp-answers",
                "records without EDNS",
                answerCount(real.query("large.service.consul", Type.A, Transport.UDP_WITHOUT_EDNS)),
                answerCount(store.query("large.service.consul", Type.A, Transport.UDP_WITHOUT_EDNS)));
    }

    private static int answerCount(Message response) {
        return response.getSection(Section.ANSWER).size();
    }

    @Test
    void randomRegistrationsGiveTheSameRecords() {
        RandomCatalog catalog = new RandomCatalog(FuzzSettings.seed());
        boolean equal = true;
        for (int step = 0; equal && step < FuzzSettings.count(50, 1_500); step++) {
            RandomCatalog.Change change = catalog.nextChange();
            put(change.path(), change.body());
            for (int i = 0; i < 8; i++) {
                RandomCatalog.Question question = catalog.nextQuestion();
                equal &= same(question.name(), question.type(), question.transport());
            }
        }
        if (!equal) {
            // Shows whether the catalogs differ too, or only their DNS responses.
            RandomCatalog.SERVICES.forEach(service -> System.out.printf(
                    "%s%n  real:  %s%n  Store: %s%n",
                    service, health(pair.real(), service), health(pair.store(), service)));
        }
    }

    private static String health(ConsulHttp server, String service) {
        return server.get("health/service/" + service).json().toString();
    }

    @Test
    void theRemainingDifferencesAreListed() {
        register("listed", "127.8.0.1", "'Service':'listed','Port':1,'Tags':['v1.2']");
        register("listed", "127.8.0.1", "'Service':'com.acme.pay','Port':2");
        register("listed", "127.8.0.1", "'Service':'outside','Port':3,'Address':'localhost'");
        awaitIndex("acme.pay.service.consul", Type.A);

        for (String name : List.of("dc1", "service", "_tcp.service", "2.listed.service", "acme.pay.service")) {
            assertThat(differs("dns-empty-non-terminals", name + ".consul", Type.A)
                            .getRcode())
                    .isEqualTo(Rcode.NOERROR);
        }
        differs("dns-more-names", "com.acme.pay.service.consul", Type.A);
        differs("dns-more-names", "_http._tcp.listed.service.consul", Type.SRV);
        differs("dns-more-names", "listed.service.default.ns.consul", Type.A);
        differs("dns-more-names", "_listed._tcp.consul", Type.A);
        differs("dns-more-names", "listed.service.store", Type.A);
        differs("dns-other-types", "listed.service.consul", Type.TXT);
        differs("dns-other-types", "7f080001.addr.consul", Type.AAAA);
        differs("dns-other-types", "listed.service.consul", Type.SOA);
        differs("dns-other-types", "none.node.consul", Type.SRV);
        differs("dns-refused", "example.invalid", Type.A);
        differs("dns-refused", "9.9.9.127.in-addr.arpa", Type.PTR);
        differs("dns-servers", "consul", Type.NS);
        // A lookup that takes more than a second leaves the CNAME alone.
        Await.until(
                Await.TIMEOUT,
                "the lookup",
                () -> answerCount(store.query("outside.service.consul", Type.A, Transport.UDP)) > 1);
        differs("dns-outside-names", "outside.service.consul", Type.A);
    }

    /** Reverse names and the parents of dotted names come from an index that may be a second old. */
    private static void awaitIndex(String name, int type) {
        Await.until(
                Await.TIMEOUT,
                name,
                () -> store.query(name, type, Transport.UDP).getRcode() == Rcode.NOERROR);
    }

    private void register(String node, String address, String serviceFields) {
        put(
                "catalog/register",
                "{'Node':'" + node + "','Address':'" + address + "','Service':{" + serviceFields + "}}");
    }

    /** @param body JSON with single quotes */
    private void put(String path, String body) {
        pair.put(path, body.replace('\'', '"')).same(comparison);
    }

    private void sameForAllTypes(String name) {
        TYPES.forEach(type -> same(name, type));
    }

    private void same(String name, int type) {
        same(name, type, Transport.UDP);
        same(name, type, Transport.TCP);
    }

    private boolean same(String name, int type, Transport transport) {
        return comparison.same(
                name + " " + Type.string(type) + " over " + transport,
                DnsClient.print(DnsClient.withoutExtras(real.query(name, type, transport))),
                DnsClient.print(store.query(name, type, transport)));
    }

    /** Returns Store's response. */
    private Message differs(String id, String name, int type) {
        Message response = store.query(name, type, Transport.UDP);
        comparison.differs(
                id,
                name + " " + Type.string(type),
                DnsClient.print(real.query(name, type, Transport.UDP)),
                DnsClient.print(response));
        return response;
    }
}
