package dev.store.bench.soak;

import com.google.gson.JsonParser;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.bench.stats.Json;
import dev.store.harness.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The workload of the JSON API, Consul, Eureka, Spring Cloud Config and Prometheus. */
final class HttpActivities {
    private static final int LIVE = 10;
    private static final String QUIET = "/v1/kv/quiet/";
    private static final Pattern BACKUP_TIME =
            Pattern.compile("(?m)^store_backup_last_success_timestamp_seconds\\S* (\\S+)");
    private static final Duration MAX_BACKUP_AGE = Duration.ofMinutes(2);

    private final Clients clients;

    HttpActivities(Clients clients) {
        this.clients = clients;
    }

    /** Writes the prefix that never changes again, and returns the activities. */
    List<Activity> open() throws IOException {
        clients.http(0, "PUT", QUIET + "key", "1").ok();
        String poll = QUIET + "?recurse&wait=1s&index="
                + clients.get(0, QUIET + "?recurse").index();
        return List.of(
                new Activity(
                        "json",
                        2_000,
                        Activity.turnover(
                                LIVE,
                                this::json,
                                number -> clients.store()
                                        .kv()
                                        .delete("json/" + number)
                                        .join())),
                new Activity("consul", 3_000, Activity.turnover(LIVE, this::consul, this::leaveConsul)),
                new Activity(
                        "consul-poll",
                        1_000,
                        number -> Activity.expect(clients.get(number, poll).ok(), "quiet/key")),
                new Activity(
                        "eureka",
                        3_000,
                        Activity.turnover(
                                LIVE,
                                this::eureka,
                                number -> clients.http(number, "DELETE", eurekaInstance(number), "")
                                        .okOrAbsent())),
                new Activity(
                        "spring",
                        3_000,
                        Activity.turnover(
                                LIVE,
                                this::spring,
                                number -> StoreActivities.deleteEntry(clients.store(), springEntry(number)))),
                new Activity(
                        "metrics",
                        5_000,
                        number ->
                                Activity.expect(clients.get(number, "/metrics").ok(), "store_")),
                new Activity(
                        "backup",
                        30_000,
                        number -> Await.until(
                                MAX_BACKUP_AGE, Duration.ofSeconds(5), "a recent backup", this::hasRecentBackup)));
    }

    private void json(long number) throws IOException {
        String key = Base64.getEncoder().encodeToString(("json/" + number).getBytes(StandardCharsets.UTF_8));
        clients.http(number, "POST", "/api/v1/kv/put", Json.of(Map.of("put", Map.of("key", key, "value", key))))
                .ok();
        Activity.expect(
                clients.http(number, "POST", "/api/v1/kv/get", Json.of(Map.of("key", key)))
                        .ok(),
                key);
    }

    /** Registers a service, and locks a key with a session. The session expires, which deletes the key. */
    private void consul(long number) throws IOException {
        String name = "consul-" + number;
        Map<String, Object> service = Map.of("Name", name, "Address", "127.0.0.1", "Check", Map.of("TTL", "90s"));
        clients.http(number, "PUT", "/v1/agent/service/register", Json.of(service))
                .ok();
        clients.http(number, "PUT", "/v1/agent/check/pass/service:" + name, "").ok();
        Activity.expect(
                clients.get(number, "/v1/health/service/" + name + "?consistent")
                        .ok(),
                name);
        clients.get(number, "/v1/catalog/services").ok();

        String created = clients.http(
                        number,
                        "PUT",
                        "/v1/session/create",
                        Json.of(Map.of("Name", name, "TTL", "15s", "Behavior", "delete")))
                .ok();
        String session =
                JsonParser.parseString(created).getAsJsonObject().get("ID").getAsString();
        long index = clients.get(number, "/v1/kv/consul/?recurse").index();
        Activity.expect(
                clients.http(number, "PUT", "/v1/kv/consul/" + name + "?acquire=" + session, "1")
                        .ok(),
                "true");
        Activity.expect(
                clients.get(number, "/v1/kv/consul/?recurse&wait=10s&index=" + index)
                        .ok(),
                name);
    }

    private void leaveConsul(long number) throws IOException {
        clients.http(number, "PUT", "/v1/agent/service/deregister/consul-" + number, "")
                .okOrAbsent();
    }

    private static String eurekaInstance(long number) {
        return "/eureka/apps/EUREKA-" + number + "/eureka-" + number;
    }

    private void eureka(long number) throws IOException {
        String instance = """
                {"instance": {"app": "EUREKA-%1$s", "instanceId": "eureka-%1$s", "hostName": "localhost",
                 "ipAddr": "127.0.0.1", "status": "UP", "dataCenterInfo": {"name": "MyOwn"}}}
                """.formatted(number);
        clients.http(number, "POST", "/eureka/apps/EUREKA-" + number, instance).ok();
        clients.http(number, "PUT", eurekaInstance(number), "").ok();
        Activity.expect(
                clients.get(number, number % 10 == 0 ? "/eureka/apps" : "/eureka/apps/delta")
                        .ok(),
                "applications");
    }

    private static String springEntry(long number) {
        return "spring/app" + number + ".yml";
    }

    private void spring(long number) throws IOException {
        clients.store()
                .config()
                .publish(Draft.of(springEntry(number), "key: value" + number).as(ConfigFormat.YAML))
                .join();
        Activity.expect(
                clients.get(number, "/spring/app" + number + "/profile" + number)
                        .ok(),
                "value" + number);
    }

    private boolean hasRecentBackup() {
        try {
            Matcher time = BACKUP_TIME.matcher(
                    clients.get(clients.cluster().leader(), "/metrics").ok());
            return time.find()
                    && (long) Double.parseDouble(time.group(1))
                            > Instant.now().minus(MAX_BACKUP_AGE).getEpochSecond();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
