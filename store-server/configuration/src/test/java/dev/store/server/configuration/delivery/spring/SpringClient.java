package dev.store.server.configuration.delivery.spring;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.server.testing.TestCluster;
import io.grpc.Channel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A test client that publishes entries, and requests them as Spring's clients do. */
final class SpringClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final TestCluster.Node node;

    SpringClient(TestCluster.Node node) {
        this.node = node;
    }

    record Response(int status, String body) {
        JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (JacksonException e) {
                throw new AssertionError(body, e);
            }
        }

        /** The names of the response's property sources, by falling precedence. */
        String sources() {
            StringBuilder names = new StringBuilder();
            json().path("propertySources")
                    .forEach(source ->
                            names.append(source.path("name").asString()).append(' '));
            return names.toString().strip();
        }
    }

    /** Sends a GET request. Headers are given as alternating names and values. */
    Response get(String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + node.server().clientPort() + "/spring/" + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            throw new AssertionError(path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(path, e);
        }
    }

    void publish(String entry, ConfigType type, String content) {
        publish(node.channel(), entry, type, content);
    }

    static void publish(Channel channel, String entry, ConfigType type, String content) {
        ConfigPublishRequest request = ConfigPublishRequest.newBuilder()
                .addDrafts(draft(entry, type, content))
                .addAllow("broken-references")
                .addAllow("lost-readers")
                .build();
        TestCluster.awaitServed(entry, () -> ConfigGrpc.newBlockingStub(channel).publish(request));
    }

    static ConfigDraft.Builder draft(String entry, ConfigType type, String content) {
        int slash = entry.indexOf('/');
        return ConfigDraft.newBuilder()
                .setKey(ConfigKey.newBuilder()
                        .setGroup(entry.substring(0, slash))
                        .setName(entry.substring(slash + 1)))
                .setType(type)
                .setContent(ByteString.copyFromUtf8(content));
    }
}
