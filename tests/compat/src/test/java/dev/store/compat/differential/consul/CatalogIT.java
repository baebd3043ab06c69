package dev.store.compat.differential.consul;

import com.google.gson.JsonElement;
import dev.store.compat.differential.Comparison;
import dev.store.compat.differential.FuzzSettings;
import dev.store.harness.Await;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares the agent, catalog and health routes with a real Consul. */
@Timeout(900)
class CatalogIT {
    private static final String REGISTER = "agent/service/register";
    private static final String EXTERNAL = "{'Node':'ext','Address':'127.0.0.5',";

    private static ConsulPair pair;

    private CatalogMirror both;

    @BeforeAll
    static void start() {
        pair = ConsulPair.start(Map.of("checks.enabled", "true", "checks.allowed", "127.0.0.0/8"));
    }

    @AfterAll
    static void stop() {
        pair.close();
    }

    @BeforeEach
    void connect() {
        both = new CatalogMirror(pair);
    }

    @AfterEach
    void compare() {
        both.close();
    }

    @Test
    void randomRequestsGiveTheSameResults() {
        new RandomCatalogRequests(FuzzSettings.seed(), both).run(FuzzSettings.count(120, 2_500));
    }

    @Test
    void theCatalogChangesChecksServicesAndNodesSeparately() {
        for (String rest : List.of(
                "'Service':{'Service':'db'},'Check':{'CheckID':'c1','Status':'passing'}}",
                "'Service':{'Service':'cache','Address':'127.0.0.6'}}",
                "'Check':{'Name':'of db','ServiceID':'db','Notes':'n','Output':'down'}}",
                "'Service':{'Service':'db','Weights':{'Passing':0,'Warning':0},'Meta':{},'Tags':[]}}",
                "'Check':{'CheckID':'esm','ServiceID':'db','Definition':{'HTTP':'http://127.0.0.5/','Interval':'90s',"
                        + "'Timeout':'0s','Header':{'a':['b']}}}}",
                "'NodeMeta':{'a':'b'},'TaggedAddresses':{'wan':'127.0.0.7'},'ID':'11111111-2222-3333-4444-555555555555'}")) {
            both.put("catalog/register", EXTERNAL + rest);
            both.getAll("db");
            both.indexMoves("health/service/db", () -> both.put("catalog/register", EXTERNAL + rest));
        }
        both.get(List.of("catalog/node/1111", "catalog/node-services/ext", "catalog/node-services/none"));
        for (String what :
                List.of(",'CheckID':'c1'", ",'CheckID':'never'", ",'CheckID':'OF DB'", ",'ServiceID':'db'")) {
            both.put("catalog/deregister", "{'Node':'EXT'" + what + "}");
            both.getAll("db", "cache");
        }
        both.put("catalog/deregister", "{'Node':'ext','Service':'cache'}");
        both.send("agent/service/deregister/cache", "").differs(both.comparison(), "unknown-id-status");
        both.getAll("cache");
        both.put(
                "catalog/register",
                "{'Node':'renamed','Address':'127.0.0.5','ID':'11111111-2222-3333-4444-555555555555'}");
        both.get("catalog/node-services/renamed");
        both.getAll("cache");
    }

    @Test
    void aRegistrationUpdatesTheOneInstanceAndKeepsItsState() {
        both.register("{'Name':'m','ID':'m1','Address':'127.0.0.2','Port':80,'Check':{'TTL':'1h'}}");
        both.put("agent/check/warn/service:m1?note=slow", "");
        both.put("agent/check/register", "{'Name':'extra','ServiceID':'m1','TTL':'1h'}");
        both.put("agent/service/maintenance/m1?enable=true&reason=disk", "");
        String moved = "{'Name':'m','ID':'m1','Address':'127.0.0.3','Check':{'TTL':'2h','Status':'passing'}}";
        both.register(moved);
        both.getAll("m");
        both.indexMoves("health/service/m", () -> both.register(moved));
        both.get("agent/health/service/id/m1");
        both.put("agent/check/deregister/_service_maintenance:m1", "");
        both.put(REGISTER + "?replace-existing-checks=true", "{'Name':'other','ID':'m1'}");
        both.getAll("m", "other");
        both.put("agent/service/deregister/m1", "");
        both.getAll("m", "other");
    }

    @Test
    void ordinaryRegistrationsAreStoredAndReturned() {
        String tags = IntStream.range(0, 200).mapToObj(i -> "'t" + i + "'").collect(Collectors.joining(","));
        for (String fields : List.of(
                "'Check':{}",
                "'Tags':['" + "Host(`a`) || ".repeat(100) + "']",
                "'Tags':[" + tags + "]",
                "'Tags':['a\\nb','ü'],'Meta':{'k':'two\\nlines'}",
                "'Checks':[" + "{'TTL':'48h'},".repeat(19) + "{'TTL':3600000000000}]",
                "'Address':'http://127.0.0.2:8080/path'",
                "'Address':'127.0.0.1:8080'",
                "'Weights':{'Passing':65535,'Warning':7},'EnableTagOverride':true",
                "'Address':'127.0.0.2','TaggedAddresses':{'wan':{'Address':'127.0.0.3','Port':81}}",
                "'check':{'ttl':'1h','name':'named','notes':'n','checkid':'with space'},'enable_tag_override':true",
                "'Connect':{'Native':true}",
                "'Connect':{},'Proxy':null,'Kind':'','Token':'t'")) {
            both.register("{'Name':'w'," + fields + "}");
            both.getAll("w");
            both.get(List.of("catalog/connect/w", "health/connect/w"));
            both.put("agent/service/deregister/w", "");
        }
        for (String id : List.of("demo/p1", "a b", "a#b", "[a]", "a+b", "a%b?", "ü", "x".repeat(300))) {
            both.register("{'Name':'demo','ID':'" + id + "','Check':{'TTL':'1h'}}");
            String encoded = CatalogMirror.encode(id).replace("%2F", "/");
            both.put("agent/check/pass/service:" + encoded, "");
            both.get(List.of("agent/service/" + encoded, "health/service/demo?passing"));
            both.put("agent/service/deregister/" + encoded, "");
        }
    }

    @Test
    void malformedRequestsAreRefusedAndChangeNothing() {
        for (String fields : List.of(
                "'Foo':1",
                "'Check':{'Foo':1}",
                "'Checks':[{}]",
                "'Address':'0.0.0.0'",
                "'Weights':{'Passing':0}",
                "'Weights':{'Passing':65536}",
                "'Weights':{'Passing':1,'Warning':-1}",
                "'Check':{'TTL':'1'}",
                "'Check':{'TTL':'1s','Interval':'1s'}",
                "'Check':{'Interval':'1s'}",
                "'Check':{'TTL':'1s','Status':'x'}",
                "'Check':{'TTL':'1s','AliasService':'a'}",
                "'Check':{'TTL':'1s','OutputMaxSize':-1}",
                "'Tags':'a'",
                "'EnableTagOverride':'yes'")) {
            both.register("{'Name':'w'," + fields + "}");
        }
        both.put("agent/check/register", "{'TTL':'1s'}");
        both.put("agent/check/update/none", "{'Status':'fine'}");
        for (String path : List.of("maintenance", "maintenance?enable=x", "service/maintenance/none?enable=true")) {
            both.put("agent/" + path, "");
        }
        both.refused("validation-status", "catalog/register", "{'Node':'ext'}", "Address");
        both.refused("validation-status", "catalog/register", EXTERNAL + "'ID':'x'}", "ID");
        both.refused(
                "validation-status",
                "catalog/register",
                EXTERNAL + "'Check':{'Name':'c','ServiceID':'none'}}",
                "ServiceID");
        for (String filter : List.of("Foo == 1", "Service.Port == a", "Service.Tags == a", "a in Checks", "(")) {
            pair.get("health/service/none?filter=" + CatalogMirror.encode(filter))
                    .differs(both.comparison(), "validation-status");
        }
        both.get(List.of("health/service/w?passing=x", "health/service/", "catalog/node/", "health/state/unknown"));
        both.getAll("w");
    }

    @Test
    void nodeChecksAndMaintenanceApplyToAllServicesOfTheNode() {
        both.register("{'Name':'w','Tags':['A']}");
        List<String> queries = List.of(
                "health/service/W?passing&tag=a",
                "agent/health/service/id/w",
                "agent/health/service/name/w?format=text",
                "health/node/" + CatalogMirror.AGENT,
                "agent/checks?filter=Status!=passing",
                "health/checks/w");
        for (String write : List.of(
                "maintenance?enable=true&reason=move",
                "maintenance?enable=true",
                "maintenance?enable=false",
                "check/register",
                "check/warn/mem",
                "check/pass/mem?note=a",
                "check/pass/mem?note=b",
                "check/pass/mem?note=c",
                "check/fail/mem?note=0123456789abc",
                "check/deregister/mem")) {
            both.put(
                    "agent/" + write,
                    write.endsWith("/register") ? "{'Name':'mem','TTL':'1h','OutputMaxSize':10}" : "");
            both.get(queries);
            both.get("agent/checks");
        }
        both.get(List.of("agent/health/service/id/none", "agent/health/service/name/none"));
    }

    @Test
    void eachTtlCheckHasItsOwnDeadline() {
        String service = "{'Name':'w','Checks':[{'CheckID':'short','TTL':'1s','Status':'passing'},"
                + "{'CheckID':'long','TTL':'1h','Status':'passing'}]}";
        both.register(service);
        both.put("agent/check/pass/short?note=last", "");
        Await.until(Await.TIMEOUT, "the expiry of one check while the other is reported", () -> {
            both.send("agent/check/pass/long", "");
            return CatalogMirror.status(pair.store(), "short").equals("critical");
        });
        both.await("short", "critical");
        both.get("agent/checks");
        both.register(service);
        both.get("health/service/w");
    }

    @Test
    void blockingQueriesWakeWhenTheirResultChanges() {
        both.register("{'Name':'w'}");
        for (ConsulHttp server : List.of(pair.real(), pair.store())) {
            String hash = server.get("agent/service/w")
                    .headers()
                    .firstValue("X-Consul-ContentHash")
                    .orElseThrow();
            long start = System.nanoTime();
            server.get("agent/service/w?wait=200ms&hash=" + hash);
            both.comparison().same("the wait for a hash", true, System.nanoTime() - start > 190_000_000);
            wakes(server, "agent/service/w?hash=" + hash, REGISTER, "{'Name':'w','Port':81}", "81");
            wakes(server, "health/service/W", "agent/maintenance?enable=true", "", "_node_maintenance");
            wakes(server, "catalog/nodes", "catalog/register", EXTERNAL + "'NodeMeta':{}}", "127.0.0.5");
        }
    }

    /** Repeats the query as a client does, because Consul also wakes it for changes that do not affect the result. */
    private void wakes(ConsulHttp server, String query, String write, String body, String expected) {
        String blocking = query + (query.contains("?") ? "&" : "?") + "wait=2m&index=";
        var waiting =
                server.getAsync(blocking + server.get(query.split("\\?", 2)[0]).index());
        server.put(write, body.replace('\'', '"'));
        ConsulResponse woken = waiting.orTimeout(1, TimeUnit.MINUTES).join();
        if (!woken.body().contains(expected)) {
            woken = server.get(blocking + woken.index());
        }
        both.comparison().same(query + " shows " + expected, true, woken.body().contains(expected));
    }

    @Test
    void activeAndAliasChecksReachTheSameStatus() throws Exception {
        try (CheckedServer server = new CheckedServer(pair.cluster().directory())) {
            String http = "'Interval':'1s','Timeout':'20s','HTTP':'http://" + server.http();
            String https = "'Interval':'1s','HTTP':'https://" + server.https() + "/status/200'";
            String post = "','Method':'POST','Header':{'X-Key':['a','b']},'Body':'ping'";
            Map<String, String> expected = new LinkedHashMap<>();
            for (String check : List.of(
                    http + "/strict" + post,
                    http + "/redirect/302/status/204'",
                    http + "/redirect/307/strict" + post,
                    http + "/secure','TLSSkipVerify':true",
                    https + ",'TLSSkipVerify':true",
                    http.replace("://", "://u:p@") + "/login'",
                    "'Interval':'1s','TCP':'" + server.http() + "'",
                    "'AliasService':'s0'")) {
                expected.put(check, "passing");
            }
            expected.put(http + "/status/429'", "warning");
            expected.put("'AliasService':'s8'", "warning");
            for (String check :
                    List.of(http + "/status/500'", http + "/loop'", http + "/redirect/302/strict" + post, https)) {
                expected.put(check + ",'Status':'passing'", "critical");
            }
            List<String> checks = List.copyOf(expected.keySet());
            for (int i = 0; i < checks.size(); i++) {
                both.register("{'Name':'s" + i + "','Check':{" + checks.get(i) + "}}");
            }
            for (int i = 0; i < checks.size(); i++) {
                both.await("service:s" + i, expected.getOrDefault(checks.get(i), ""));
            }
            both.get("health/service/s0");
            differs("check-output", "agent/checks?filter=ServiceID==s0", "/service:s0/Output");
        }
    }

    @Test
    void unsupportedFieldsAreRejectedByName() {
        String check = "{'Name':'w','Check':{'Interval':'1h',";
        both.refused("check-target", REGISTER, check + "'TCP':'127.0.0.2:1'},'Address':'127.0.0.3'}", "TCP");
        both.refused("connect-and-scripts", REGISTER, "{'Name':'c','Kind':'mesh-gateway','Port':1}", "Kind");
        both.refused("connect-and-scripts", REGISTER, check + "'Args':['true']}}", "Args");
        both.refused("registration-limits", REGISTER, "{'Name':'a b'}", "Name");
        both.refused("registration-limits", REGISTER, "{'Name':'w','Port':70000}", "Port");
        both.refused("registration-limits", REGISTER, "{'Name':'w','Address':'/run/w.sock'}", "address");
        both.refused(
                "check-status-words", "catalog/register", EXTERNAL + "'Check':{'Name':'c','Status':'odd'}}", "Status");
        pair.get("health/state/odd").differs(both.comparison(), "check-status-words");
    }

    @Test
    void theOtherListedDifferencesStillHold() {
        both.put(
                "catalog/register",
                "{'Node':'bare','SkipNodeUpdate':true,'Service':{'Service':'bare','Address':'127.0.0.9'}}");
        differs("node-without-address", "catalog/node/bare", "/Node/Address");
        both.put("catalog/deregister", "{'Node':'bare'}");
        Comparison comparison = both.comparison();
        for (String fields : List.of("'Meta':{'a.b':'c'}", "'Check':{'TTL':'1h','Status':'pass'}", "'Foo':null")) {
            both.send(REGISTER, "{'Name':'lenient'," + fields + "}").differs(comparison, "lenient-registration");
        }
        both.send("agent/check/pass/none", "").differs(comparison, "unknown-id-status");
        both.register("{'Name':'a','Tags':['old'],'Check':{'CheckID':'shared','TTL':'1h'}}");
        both.register("{'Name':'a','Tags':['new']}");
        differs("check-copies", "health/checks/a", "/0/ServiceTags");
        differs("newer-service-fields", "agent/service/a", "/Datacenter");
        differs("newer-service-fields", "agent/health/service/id/a", "/Checks/0/Type");
        differs("newer-service-fields", "catalog/services?filter=ServiceName==none", "/a");
        differs("generated-values", "agent/service/a", "/ContentHash");
        differs("generated-values", "catalog/service/consul", "/0/ServiceMeta");
        both.register("{'Name':'b','Check':{'CheckID':'shared','TTL':'1h'}}");
        differs("shared-check-id", "health/checks/a", "/0/CheckID");
        both.put("agent/service/maintenance/b?enable=true", "");
        both.put(REGISTER + "?replace-existing-checks", "{'Name':'b'}");
        differs("replace-keeps-maintenance", "agent/health/service/id/b", "/AggregatedStatus");
    }

    /** Consul's minimum for this timeout is one minute, and Consul checks it every 30 s. */
    @Test
    void onlyACriticalCheckWithATimeRemovesItsService() {
        String removing = "{'TTL':'1h','Status':'passing','DeregisterCriticalServiceAfter':'1s'}";
        both.register("{'Name':'stays','Checks':[" + removing + ",{'TTL':'1h'}]}");
        List<String> ids = List.of("goes", "p1", "p2", "p3");
        for (String id : ids) {
            both.register("{'Name':'" + id.replaceAll("[0-9]", "") + "','ID':'" + id + "','Check':" + removing + "}");
        }
        // Protection counts only instances that were healthy at the same time.
        ids.forEach(id -> both.put("agent/check/fail/service:" + id, ""));
        both.getAll("stays", "goes", "p");
        if (FuzzSettings.isLong()) {
            Await.until(
                    Await.TIMEOUT,
                    "the removal",
                    () -> pair.real().get("catalog/service/p").body().strip().equals("[]")
                            && pair.store().get("catalog/service/goes").body().equals("[]"));
            both.get(List.of("catalog/service/stays", "catalog/service/goes"));
            pair.get("catalog/service/p").differs(both.comparison(), "protected-removal");
        }
    }

    /** Requires a listed difference in one value of the responses, which a JSON pointer names. */
    private void differs(String id, String path, String pointer) {
        ConsulPair.Responses responses = pair.get(path);
        both.comparison().differs(id, path, at(responses.real(), pointer), at(responses.store(), pointer));
    }

    private static @Nullable JsonElement at(ConsulResponse response, String pointer) {
        JsonElement at = response.json();
        for (String name : pointer.substring(1).split("/", -1)) {
            if (at != null && at.isJsonArray()) {
                at = at.getAsJsonArray().isEmpty() ? null : at.getAsJsonArray().get(Integer.parseInt(name));
            } else if (at != null) {
                at = at.getAsJsonObject().get(name);
            }
        }
        return at;
    }
}
