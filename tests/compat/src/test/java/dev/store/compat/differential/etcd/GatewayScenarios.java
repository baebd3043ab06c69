package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/** Scenarios for the JSON gateway and the other HTTP paths of the client port. */
record GatewayScenarios(KeyComparison servers) {
    private static final String A = key("a");

    void run() {
        keys();
        leases();
        same("/v3/auth/authenticate", "{'name':'root','password':'x'}");
        same("/v3/election/leader", "{'name':" + key("nobody") + "}");
        same("/v3/maintenance/alarm", "{'action':'GET'}");
        servers.same("/version", server -> normalized(server.get("/version")));
        servers.same("/health", server -> json(server.get("/health").body()).get("health"));
        assertThat(metricTypes(servers.real())).containsAll(metricTypes(servers.store()));
        assertThat(metricTypes(servers.store())).hasSizeGreaterThan(5);
        servers.differs(
                "etcd-json-error-field",
                server -> json(server.post("/v3/kv/range", "{}").body()).keySet());
        servers.same(
                "status for invalid JSON",
                server -> server.post("/v3/kv/range", "{").statusCode());
        servers.differs("etcd-json-parse-errors", server -> normalized(server.post("/v3/kv/range", "{\"limit\":[]}")));
        servers.differs("etcd-health-reason", server -> server.get("/health").body());
    }

    private void keys() {
        long first = servers.revision() + 1;
        String txn = "{'compare':[{'key':" + A + ",'target':'VERSION','result':'EQUAL','version':'2'}],"
                + "'success':[{'request_put':{'key':" + A + ",'value':" + key("3") + "}}],"
                + "'failure':[{'requestRange':{'key':" + A + ",'rangeEnd':'AA=='}}]}";
        same("/v3/kv/put", "{'key':" + A + ",'value':" + key("1") + "}");
        same("/v3/kv/put", "{'key':" + A + ",'value':" + key("2") + ",'prev_kv':true,'unknown':1}");
        same("/v3/kv/txn", txn);
        same("/v3/kv/txn", txn);
        servers.prepare(put("b", ""));
        same("/v3/kv/range", "{'key':" + A + "}");
        same("/v3/kv/range", "{'key':" + A + ",'range_end':'AA==','sort_order':'DESCEND','sort_target':3,'limit':1}");
        same("/v3/kv/range", "{'key':" + A + ",'range_end':'AA==','count_only':true}");
        same("/v3beta/kv/range", "{'key':" + A + ",'range_end':" + key("b") + ",'limit':'1'}");
        same("/v3/kv/range", "{'key':" + A + ",'revision':" + first + "}");
        same("/v3/kv/range", "{'key':" + A + ",'revision':" + (first + 99) + "}");
        same("/v3/kv/deleterange", "{'key':" + A + ",'prev_kv':true}");
        String watch =
                "{'create_request':{'key':" + A + ",'prev_kv':true,'start_revision':" + servers.revision() + "}}";
        servers.same(
                watch,
                server -> server.postStream("/v3/watch", watch.replace('\'', '"'), 2).stream()
                        .map(GatewayScenarios::withoutIds)
                        .toList());
        same("/v3/kv/compaction", "{'revision':" + (first + 2) + ",'physical':true}");
        same("/v3/kv/range", "{'key':" + A + ",'revision':" + first + "}");
        same("/v3/kv/range", "{}");
    }

    private void leases() {
        same("/v3/lease/grant", "{'ID':77,'TTL':1000}");
        same("/v3/lease/grant", "{'ID':77,'TTL':1000}");
        same("/v3/lease/keepalive", "{'ID':'77'}");
        same("/v3/lease/keepalive", "{'ID':'78'}");
        same("/v3/kv/put", "{'key':" + key("l") + ",'lease':77}");
        same("/v3/kv/put", "{'key':" + key("l") + ",'lease':78}");
        same("/v3/kv/lease/timetolive", "{'ID':78,'keys':true}");
        same("/v3/lease/leases", "{}");
        same("/v3/kv/lease/leases", "");
        same("/v3/kv/lease/revoke", "{'ID':77}");
        same("/v3/lease/revoke", "{'ID':77}");
    }

    private void same(String path, String body) {
        servers.same(path + " " + body, server -> normalized(server.post(path, body.replace('\'', '"'))));
    }

    /** The status and body, without the ids of the cluster and without the field that repeats an error's message. */
    private static List<Object> normalized(HttpResponse<String> response) {
        JsonObject body = withoutIds(response.body());
        JsonElement error = body.get("error");
        if (error != null && error.equals(body.get("message"))) {
            body.remove("error");
        }
        return List.of(response.statusCode(), body);
    }

    private static JsonObject withoutIds(String body) {
        return json(body.replaceAll("(\"(cluster_id|member_id|raft_term)\": ?)\"\\d+\"", "$1\"\""));
    }

    private static JsonObject json(String body) {
        return JsonParser.parseString(body).getAsJsonObject();
    }

    private static List<String> metricTypes(EtcdConnection server) {
        return server.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("# TYPE etcd_") || line.startsWith("# TYPE process_resident"))
                .toList();
    }

    private static String key(String text) {
        return "'" + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + "'";
    }
}
