package dev.store.compat.differential.eureka;

import static dev.store.compat.differential.eureka.EurekaRequest.delete;
import static dev.store.compat.differential.eureka.EurekaRequest.encode;
import static dev.store.compat.differential.eureka.EurekaRequest.get;
import static dev.store.compat.differential.eureka.EurekaRequest.post;
import static dev.store.compat.differential.eureka.EurekaRequest.put;
import static dev.store.compat.differential.eureka.EurekaRequest.register;
import static dev.store.compat.differential.eureka.EurekaRequest.registerXml;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.compat.differential.Comparison;
import dev.store.compat.differential.FuzzSettings;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same requests to Store and to a real Eureka server, and compares the responses. */
class EurekaDifferentialIT {
    private static final String AMAZON = "'dataCenterInfo':{'@class':'com.netflix.appinfo.AmazonInfo','name':'Amazon',";
    private static final String MY_OWN = "'dataCenterInfo':{'@class':'com.netflix.appinfo.MyDataCenterInfo'";

    private static PeerProcess eureka;
    private static Cluster cluster;
    private static EurekaHttp real;
    private static EurekaHttp store;

    private final Comparison comparison = Comparison.of("eureka");

    @BeforeAll
    static void start(@TempDir Path directory) {
        int port = Ports.free();
        real = new EurekaHttp("127.0.0.1:" + port);
        eureka = PeerProcess.start(
                PeerProcess.java("eureka-server", "peer.EurekaServer", List.of("--server.port=" + port)),
                Map.of(),
                directory.resolve("eureka.log"));
        cluster = Cluster.start(1, Map.of());
        store = new EurekaHttp(cluster.nodes().get(0).clientEndpoint());
        eureka.awaitReady(real::isReady);
    }

    @AfterAll
    static void stop() {
        eureka.close();
        cluster.close();
    }

    /** Each test starts with empty registries, so that it can compare whole lists. */
    @AfterEach
    void compareAndCancelAll() {
        for (EurekaHttp server : List.of(real, store)) {
            for (JsonObject instance : Documents.instances(Documents.applications(server.send(get("apps"))))) {
                String id = instance.get(instance.has("instanceId") ? "instanceId" : "hostName")
                        .getAsString();
                server.send(delete("apps/" + encode(instance.get("app").getAsString()) + "/" + encode(id)));
            }
        }
        comparison.close();
    }

    @Test
    void anInstanceKeepsItsIdentity() {
        same(register("MOVED", "'hostName':'old'"), put("apps/MOVED/MOVED-1/status?value=OUT_OF_SERVICE"));
        same(register("MOVED", "'hostName':'new','ipAddr':'127.0.0.3'"), get("apps"), put("apps/moved/MOVED-1"));
        sameDelta("MOVED");
        same(delete("apps/MOVED/MOVED-1"), get("apps/MOVED"), put("apps/MOVED/MOVED-1"), delete("apps/MOVED/MOVED-1"));
        sameDelta("MOVED");
        for (String id : List.of("a b", "a+b", "a#[1]?", "50%", "a;b", "zürich", "x".repeat(300))) {
            String path = "apps/IDS/" + encode(id);
            same(register("IDS", "'instanceId':'" + id + "'"), get(path), put(path), delete(path));
        }
    }

    @Test
    void aMissingIdIsDerived() {
        Map<String, String> ids = Map.of(
                "'instanceId':null",
                "host",
                "'instanceId':''",
                "host",
                "'instanceId':null,'metadata':{'instanceId':'old-style'}",
                "host:old-style",
                "'instanceId':null," + AMAZON + "'metadata':{'instance-id':'i-1'}}",
                "i-1",
                "'instanceId':null," + AMAZON + "'metadata':{'ami-id':'a'}}",
                "host");
        ids.forEach((fields, id) -> same(
                register("DERIVED", fields),
                get("apps/DERIVED"),
                put("apps/DERIVED/" + id),
                delete("apps/DERIVED/" + id)));
    }

    @Test
    void overridesAndRegistrationsFollowTheSameRules() {
        String path = "apps/RULES/RULES-1";
        List<String> statuses = List.of("UP", "DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN");
        for (String override : statuses) {
            same(register("RULES", "'status':'STARTING'"), put(path + "/status?value=" + override), get(path));
            for (String reported : statuses) {
                same(register("RULES", "'status':'" + reported + "'"), put(path), get(path));
            }
            same(delete(path + "/status?value=UP"), get(path), delete(path));
        }
    }

    @Test
    void dirtyTimestampsOrderRegistrationsAndRenewals() {
        String path = "apps/DIRTY/DIRTY-1";
        same(register("DIRTY", "'lastDirtyTimestamp':200"));
        same(register("DIRTY", "'lastDirtyTimestamp':100,'status':'STARTING','hostName':'old'"), get(path));
        for (int timestamp : List.of(199, 200, 201)) {
            same(
                    put(path + "?lastDirtyTimestamp=" + timestamp),
                    put(path + "?lastDirtyTimestamp=" + timestamp).replicated());
        }
        same(put(path + "/status?value=DOWN&lastDirtyTimestamp=300"), get(path));
    }

    @Test
    void allFieldsComeBackInBothFormats() {
        for (String fields : List.of(
                "'port':{'$':80,'@enabled':'false'},'securePort':{'$':'443','@enabled':true},'countryId':'7','sid':'s'",
                "'port':{'$':'80','@enabled':'TRUE'},'securePort':{'@enabled':1},'status':'up','homePageUrl':''",
                "'leaseInfo':{'durationInSecs':172800,'renewalIntervalInSecs':3600}",
                "'appGroupName':'g','asgName':'asg','statusPageUrl':'s','healthCheckUrl':'h','secureHealthCheckUrl':'sh'",
                "'leaseInfo':{'durationInSecs':-5,'renewalIntervalInSecs':0},'isCoordinatingDiscoveryServer':true",
                "'metadata':{'n':null,'v':1.50,'b':true,'a_b c':' v\\r\\n','$':'d','@x':'y','1é':'','eureka.status':'x'}",
                "'metadata':{'@class':'java.util.Collections$EmptyMap'},'unknownField':'x','overriddenstatus':'DOWN'",
                "'metadata':{'long':'" + "x".repeat(5_000) + "'},'lastDirtyTimestamp':1.5e3",
                AMAZON + "'metadata':{'instance-id':'i-1','availability-zone':'us-east-1a','local_ip':'x'}}",
                MY_OWN + ",'name':'Netflix'}")) {
            same(
                    register("FIELDS", fields),
                    get("apps"),
                    get("apps/fields").acceptingXml(),
                    delete("apps/FIELDS/FIELDS-1"));
        }
        same(registerXml("FIELDS", "x", """
                <status>down</status><appGroupName>g</appGroupName><port>80</port><securePort enabled="true">1</securePort>
                <dataCenterInfo><name>amazon</name><metadata><ami-id>a</ami-id></metadata></dataCenterInfo>
                <metadata><a__b_-c_.0020> v </a__b_-c_.0020><empty/></metadata>"""), get("apps/FIELDS/x"));
        same(
                put("apps/FIELDS/x/metadata?a=1&a=2&b&c=x+y"),
                get("apps/FIELDS/x"),
                get("instances/x").acceptingXml());
    }

    @Test
    void invalidRequestsGetTheSameErrors() {
        for (String fields : List.of(
                "'instanceId':null,'hostName':null",
                "'hostName':''",
                "'ipAddr':null",
                "'app':'other'",
                "'dataCenterInfo':null",
                MY_OWN + "}",
                MY_OWN + ",'name':'Basement'}")) {
            same(register("INVALID", fields));
        }
        same(post("INVALID", "{", EurekaRequest.JSON), post("INVALID", "<instance>", EurekaRequest.XML));
        same(
                get("apps"),
                get("apps").acceptingXml(),
                get("vips/none"),
                get("svips/none").acceptingXml());
        same(
                get("apps/NONE"),
                get("instances/none"),
                put("apps/NONE/x/status?value=UPP"),
                put("apps/NONE/x/metadata?a=b"));
        same(delete("apps/NONE"), put("apps"), put("vips/x"), get("apps/NONE/x/status"), put("apps/NONE/x/other"));
        same(EurekaRequest.of("HEAD", "apps"), get("apps?regions=elsewhere"), get("apps/"));
    }

    @Test
    void randomRequestsGiveTheSameResponsesAndTheSameCopyInAClient() {
        RandomEurekaRequests requests = new RandomEurekaRequests(FuzzSettings.seed());
        CachingClient ofReal = new CachingClient(real);
        CachingClient ofStore = new CachingClient(store);
        boolean equal = true;
        for (int step = 0; equal && step < FuzzSettings.count(100, 3_000); step++) {
            EurekaRequest request = requests.next();
            equal = same(request)
                    && comparison.same(
                            "the registry after " + request,
                            Documents.comparable(real.send(get("apps"))),
                            Documents.comparable(store.send(get("apps"))));
            if (equal && step % 5 == 0) {
                equal = comparison.same("a client's copy after step " + step, ofReal.refresh(), ofStore.refresh());
            }
        }
    }

    @Test
    void statusDifferencesAreListed() {
        same(register("FIRST", "'instanceId':'shared'"), put("apps/FIRST/shared/status?value=OUT_OF_SERVICE"));
        same(get("apps/FIRST").acceptingXml());
        differs("eureka-xml-status", get("apps/FIRST/shared").acceptingXml());
        same(register("SECOND", "'instanceId':'shared'"));
        differs("eureka-shared-override", get("apps/SECOND/shared"));

        same(delete("apps/FIRST/shared/status"));
        differs("eureka-removed-override", get("apps/FIRST/shared"));
        assertThat(store.send(get("apps/FIRST/shared")).body()).contains("\"status\":\"UP\"");

        for (String rest : List.of("/status?value=UPP", "/status?value=up", "/status", "?lastDirtyTimestamp=x")) {
            differs("eureka-invalid-parameter", put("apps/SECOND/shared" + rest));
        }
        differs(
                "eureka-replication",
                put("apps/SECOND/shared?overriddenstatus=DOWN").replicated());
    }

    @Test
    void leaseDifferencesAreListed() {
        same(register("LEASE", ""));
        Function<EurekaHttp, Boolean> moves = server -> {
            long before = lastRenewal(server);
            server.send(put("apps/LEASE/LEASE-1"));
            return lastRenewal(server) != before;
        };
        comparison.differs("eureka-renewal-time", "a renewal", moves.apply(real), moves.apply(store));

        same(register("LEASE", "'instanceId':'short','leaseInfo':{'durationInSecs':1}"));
        Await.until(
                Await.TIMEOUT,
                "the eviction",
                () -> !real.send(get("apps/LEASE")).body().contains("short"));
        Await.until(
                Await.TIMEOUT,
                "the expiry",
                () -> store.send(get("apps/LEASE")).body().contains("DOWN"));
        differs("eureka-expired-lease", put("apps/LEASE/short"));
    }

    private static long lastRenewal(EurekaHttp server) {
        return JsonParser.parseString(server.send(get("apps/LEASE/LEASE-1")).body())
                .getAsJsonObject()
                .getAsJsonObject("instance")
                .getAsJsonObject("leaseInfo")
                .get("lastRenewalTimestamp")
                .getAsLong();
    }

    @Test
    void formatDifferencesAreListed() {
        Map<String, EurekaRequest> beyondLimits = Map.of(
                "app", register("TWO WORDS", ""),
                "ipAddr", register("LIMITS", "'ipAddr':'not an address'"),
                "instanceId", register("LIMITS", "'instanceId':'" + "x".repeat(513) + "'"),
                "port", register("LIMITS", "'port':{'$':70000}"),
                "countryId", register("LIMITS", "'countryId':'x'"),
                "leaseInfo.durationInSecs", register("LIMITS", "'leaseInfo':{'durationInSecs':40000000}"));
        beyondLimits.forEach((field, request) ->
                assertThat(differs("eureka-limits", request).body()).startsWith(field + ":"));

        differs("eureka-lenient", register("LENIENT", "'port':80"));
        differs("eureka-lenient", register("LENIENT", "'dataCenterInfo':{'name':'MyOwn'}"));
        differs("eureka-lenient", register("LENIENT", "").with("Content-Type", "text/plain"));
        differs("eureka-lenient", get("v2/apps"));
        same(register("SLASH", "'instanceId':'a/b'"));
        differs("eureka-lenient", delete("apps/SLASH/a%2Fb"));
        real.send(register("SLASH", "'instanceId':'a/b','leaseInfo':{'durationInSecs':1}"));

        same(register("FORMAT", "'metadata':{'a:b':'c'}"), get("apps/FORMAT"));
        differs("eureka-xml-colon", get("apps/FORMAT").acceptingXml());
        differs("eureka-compact", get("apps/FORMAT").with("X-Eureka-Accept", "compact"));
        comparison.differs(
                "eureka-other-routes",
                "GET status",
                real.send(get("status")).statusCode(),
                store.send(get("status")).statusCode());
        // The real server can remove an id with a slash only by eviction.
        Await.until(
                Await.TIMEOUT,
                "the eviction",
                () -> real.send(get("apps/SLASH")).statusCode() == 404);
    }

    private boolean same(EurekaRequest... requests) {
        boolean equal = true;
        for (EurekaRequest request : requests) {
            equal &= comparison.same(
                    request.toString(),
                    Documents.comparable(real.send(request)),
                    Documents.comparable(store.send(request)));
        }
        return equal;
    }

    /** Returns Store's response. */
    private HttpResponse<String> differs(String id, EurekaRequest request) {
        HttpResponse<String> response = store.send(request);
        comparison.differs(
                id, request.toString(), Documents.comparable(real.send(request)), Documents.comparable(response));
        return response;
    }

    /** The delta also has the changes of earlier tests, so only one application is compared. */
    private void sameDelta(String application) {
        Function<EurekaHttp, List<String>> delta =
                server -> Documents.instances(Documents.applications(server.send(get("apps/delta")))).stream()
                        .filter(instance -> instance.get("app").getAsString().equals(application))
                        .map(instance -> Documents.print("", instance))
                        .toList();
        comparison.same("the delta of " + application, delta.apply(real), delta.apply(store));
    }
}
