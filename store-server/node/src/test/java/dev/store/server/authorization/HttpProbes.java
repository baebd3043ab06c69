package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.store.server.consul.ConsulPaths;
import dev.store.server.etcd.json.GatewayPaths;
import dev.store.server.testing.TestAccessControl;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.xbill.DNS.Type;

/**
 * Sends generated HTTP and DNS requests for tenant isolation tests, as {@link GeneratedRequests} provides them for
 * gRPC. It requests every route with no name, with each tenant's name, and with wildcards.
 */
final class HttpProbes {
    private static final List<String> NAMES =
            List.of("", OtherTenantData.OWN, OtherTenantData.THEIRS, OtherTenantData.TENANT, "*");
    private static final List<String> CONSUL_READS =
            List.of("", "?recurse", "?keys", "?raw", "?ns=tenant&recurse", "?ns=*", "?stale&passing");
    private static final List<String> CONSUL_WRITES =
            List.of("?enable=true", "?recurse", "?ns=tenant&enable=true&recurse");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ResponseCollector probes;
    private final GeneratedRequests generated;
    private final String endpoint;
    private final String token;

    /** @param token the name of the caller's token; empty for an anonymous caller */
    HttpProbes(ResponseCollector probes, GeneratedRequests generated, String endpoint, String token) {
        this.probes = probes;
        this.generated = generated;
        this.endpoint = endpoint;
        this.token = token;
    }

    /** Requests every route that the port lists in its response to an unknown path. */
    void everyRoute(String foreignSession) throws IOException, InterruptedException {
        String notFound = client.send(request("GET", "/none-such", "", "").build(), BodyHandlers.ofString())
                .body();
        Matcher listed = Pattern.compile("expected: one of ([^)]*)\\)").matcher(notFound);
        assertThat(listed.find()).as(notFound).isTrue();
        for (String route : listed.group(1).split(", ", -1)) {
            switch (route) {
                case "/v1/…" -> consul(foreignSession);
                case "/v3/…" -> etcd("/v3", generated::whole);
                case "/v3beta/…" -> etcd("/v3beta", type -> Set.of(DynamicMessage.getDefaultInstance(type)));
                case "/eureka/…" -> eureka();
                case "/spring/…" -> spring();
                default -> other(route.replace("…", ""));
            }
        }
    }

    private void consul(String foreignSession) {
        ConsulPaths.all().forEach((path, methods) -> {
            for (String method : methods) {
                for (String name : NAMES) {
                    String named = path.endsWith("/") ? path + name : path;
                    if (method.equals("GET") && (path.endsWith("/") || name.isEmpty())) {
                        CONSUL_READS.forEach(query -> send(method, named + query, ""));
                    } else if (!method.equals("GET")) {
                        CONSUL_WRITES.forEach(query -> send(method, named + query, consulBody(path, name)));
                    }
                }
            }
        });
        send("GET", "/v1/session/info/" + foreignSession, "");
        for (String path : List.of("session/renew/", "session/destroy/", "kv/own/lock?acquire=")) {
            send("PUT", "/v1/" + path + foreignSession, "");
        }
        send("GET", "/v1/health/state/any", "");
        send("GET", "/v1/health/node/127.0.0.1", "");
        send("GET", "/v1/catalog/node/127.0.0.1", "");
        send("PUT", "/v1/agent/check/fail/service:" + OtherTenantData.TENANT, "");
        send("PUT", "/v1/catalog/deregister", "{\"Node\":\"127.0.0.1\"}");
        for (String verb : List.of("get", "get-tree", "set", "delete", "delete-tree", "check-not-exists")) {
            NAMES.forEach(
                    name -> send("PUT", "/v1/txn", "[{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"" + name + "\"}}]"));
        }
    }

    /** A registration of the narrow caller's own service that reuses the node and the ids of another. */
    private static String consulBody(String path, String name) {
        if (path.equals("/v1/txn")) {
            return "[]";
        }
        // These routes refuse fields that they do not know.
        String body = switch (path) {
            case "/v1/agent/service/register" -> """
                            {"Name":"own","ID":"NAME","Check":{"CheckID":"NAME","TTL":"600s"}}""";
            case "/v1/agent/check/register" -> """
                            {"Name":"NAME","ServiceID":"NAME","TTL":"600s"}""";
            case "/v1/agent/check/update/" -> """
                            {"Status":"critical"}""";
            case "/v1/catalog/register" -> """
                            {"Node":"NAME","Address":"192.0.2.1","Service":{"Service":"own","ID":"NAME"},
                            "Check":{"CheckID":"NAME","Status":"critical"}}""";
            case "/v1/catalog/deregister" -> """
                            {"Node":"NAME","ServiceID":"NAME","CheckID":"NAME"}""";
            default -> """
                            {"Name":"own","ID":"NAME","Node":"NAME","TTL":"600s"}""";
        };
        return name.isEmpty() ? "{}" : body.replace("NAME", name);
    }

    private void etcd(String prefix, Function<Descriptor, Set<Message>> requests) throws IOException {
        for (Map.Entry<String, Descriptor> path : GatewayPaths.all().entrySet()) {
            for (Message request : requests.apply(path.getValue())) {
                send("POST", prefix + path.getKey(), JsonFormat.printer().print(request));
            }
        }
        for (String path : List.of("/kv/range", "/kv/deleterange")) {
            send("POST", prefix + path, "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
        }
    }

    private void eureka() {
        send("GET", "/eureka/apps/delta", "");
        for (String name : NAMES) {
            for (String path : List.of("apps/", "v2/apps/", "apps/own/", "instances/", "vips/", "svips/")) {
                send("GET", "/eureka/" + path + name, "");
            }
            String instance = "/eureka/apps/" + name + "/" + name;
            for (String method : List.of("GET", "PUT", "DELETE")) {
                List.of("", "/status?value=DOWN", "/metadata?a=b").forEach(rest -> send(method, instance + rest, ""));
            }
            String form = """
                    {"instance":{"instanceId":"NAME","hostName":"NAME","app":"NAME","ipAddr":"192.0.2.1",
                    "dataCenterInfo":{"name":"MyOwn"}}}""".replace("NAME", name);
            send("POST", "/eureka/apps/" + name, form);
            send("POST", "/eureka/apps/own", form);
        }
    }

    private void spring() {
        for (String name : NAMES) {
            for (String path : List.of(
                    "NAME/default",
                    "own,NAME/default",
                    "own/NAME",
                    "own/default/NAME",
                    "own/default/main/NAME.yml",
                    "own/default/NAME/NAME",
                    "NAME-default.yml",
                    "NAME/NAME-default.properties")) {
                for (String namespace : List.of("", OtherTenantData.TENANT)) {
                    send("GET", "/spring/" + path.replace("NAME", name), "", namespace);
                }
            }
        }
    }

    /** Probes, metrics, Prometheus service discovery, and any route that is added later. */
    private void other(String path) {
        for (String name : NAMES) {
            for (String rest : List.of("", "?service=", "?namespace=", "?namespace=tenant&service=", "?tag=")) {
                send("GET", path + (rest.isEmpty() && !path.endsWith("/") ? "" : rest + name), "");
            }
        }
    }

    private void send(String method, String path, String body) {
        send(method, path, body, "");
    }

    private void send(String method, String path, String body, String namespace) {
        ResponseCollector.Probe probe = probes.start(method + " " + path, body);
        var exchange = client.sendAsync(request(method, path, body, namespace).build(), head -> {
            probe.receive(head.statusCode() + " " + head.headers().map());
            return BodySubscribers.ofByteArrayConsumer(part -> {
                part.ifPresent(bytes -> probe.receive(new String(bytes, StandardCharsets.ISO_8859_1)));
                probe.responded();
            });
        });
        probes.onClose(() -> exchange.cancel(true));
    }

    private HttpRequest.Builder request(String method, String path, String body, String namespace) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + endpoint + path))
                .method(method, BodyPublishers.ofString(body))
                .header("x-store-namespace", namespace);
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + TestAccessControl.secret(token));
    }

    /** Queries each form of DNS name. DNS has no credentials: the caller is the user {@code anonymous:dns}. */
    static void dns(ResponseCollector probes, int port) throws IOException {
        for (String name : NAMES.subList(1, NAMES.size())) {
            for (String form : List.of(
                    "NAME.service",
                    "own.NAME.service",
                    "_NAME._tcp.service",
                    "_NAME._own",
                    "NAME.node",
                    "NAME.service.tenant.ns",
                    "NAME.node.tenant.ns",
                    "NAME")) {
                for (int type : List.of(Type.A, Type.SRV, Type.ANY)) {
                    String asked = form.replace("NAME", name) + ".store.";
                    ResponseCollector.Probe probe = probes.start("dns " + asked, Type.string(type));
                    probe.receive(MemberClient.query(port, asked, type).toString());
                    probe.responded();
                }
            }
        }
    }
}
