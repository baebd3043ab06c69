package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.harness.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A backward-compatibility fixture with leases and a Consul session that only their owner may renew and revoke. The
 * data is in the format of feature level 4 (a version of the state machine's behavior).
 */
final class OwnedLeases {
    private static final List<String> LEASES = List.of("4712", "4713");
    private static final int DENIED = 7;

    private OwnedLeases() {}

    private static Path file(Release release) {
        return release.directory().resolve("owners.json");
    }

    /** Creates them while access control is enforced, and saves the tokens of the owner and of another team. */
    static void record(Release release, InProcessCommand store, Node node) throws IOException, InterruptedException {
        JsonObject recorded = new JsonObject();
        for (String team : List.of("owner", "other")) {
            store.succeed("role add " + team);
            store.succeed("role grant " + team + " read,write " + team + "/ --prefix");
            store.succeed("role grant " + team + " read,write .consul/session/ --prefix");
            recorded.addProperty(team, createToken(store, team, team));
        }
        String owner = recorded.get("owner").getAsString();
        String administrator = createToken(store, "admin", "administrator");

        store.succeed("access mode enforce --keep-unchecked-routes --token " + administrator);
        LEASES.forEach(id -> store.succeed("lease grant 8000h --id " + id + " --token " + owner));
        store.succeed("put owner/held x --lease " + LEASES.get(1) + " --token " + owner);
        HttpResponse<String> created = session(node, "create", owner);
        assertThat(created.statusCode()).as(created.body()).isEqualTo(200);
        recorded.add(
                "session",
                JsonParser.parseString(created.body()).getAsJsonObject().get("ID"));
        store.succeed("access mode observe --token " + administrator);

        Files.writeString(file(release), recorded + "\n");
    }

    /** Checks that only their owner can renew and revoke them, if the release has any. Access control must be enforced. */
    static void check(Release release, InProcessCommand store, Node node) throws IOException, InterruptedException {
        if (!Files.exists(file(release))) {
            return;
        }
        JsonObject recorded =
                JsonParser.parseString(Files.readString(file(release))).getAsJsonObject();
        String owner = recorded.get("owner").getAsString();
        String other = recorded.get("other").getAsString();
        for (String id : LEASES) {
            for (String line : List.of("lease keep-alive --once " + id, "lease revoke " + id)) {
                assertThat(store.run(line + " --token " + other).exitCode())
                        .as(line)
                        .isEqualTo(DENIED);
                store.succeed(line + " --token " + owner);
            }
        }
        for (String action : List.of("renew/", "destroy/")) {
            String path = action + recorded.get("session").getAsString();
            assertThat(session(node, path, other).statusCode()).as(path).isEqualTo(403);
            assertThat(session(node, path, owner).statusCode()).as(path).isEqualTo(200);
        }
    }

    static String createToken(InProcessCommand store, String name, String role) {
        return store.succeed("token create " + name + " --role " + role).strip();
    }

    private static HttpResponse<String> session(Node node, String path, String token)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node.clientEndpoint() + "/v1/session/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-Consul-Token", token)
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
