package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import dev.store.server.node.console.api.ApiMethod;
import dev.store.server.node.console.api.ApiMethods;
import dev.store.server.testing.CallerKinds;
import dev.store.server.testing.JsonApiClient;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.PermissionMatrix;
import dev.store.server.testing.SampleRequest;
import dev.store.server.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the JSON API has the authorization and the audit log of gRPC. */
@Timeout(300)
@Tag("slow")
class JsonApiPermissionsTest extends OneNode {
    private final JsonApiClient api = new JsonApiClient(node());

    @Test
    @Tag("full")
    void eachMethodAllowsTheCallersThatGrpcAllows() throws Exception {
        TestAccessControl permissions = TestAccessControl.enforce(node());
        CallerKinds callers = new CallerKinds(permissions);
        PermissionMatrix table = new PermissionMatrix();
        List<String> differences = new ArrayList<>();

        for (ApiMethod method : ApiMethods.onClassPath().all()) {
            callers.grantAndRevoke();
            List<Boolean> passed = new ArrayList<>();
            for (String caller : CallerKinds.ALL) {
                passed.add(passes(method, caller, caller + "-json-" + differences.size()));
                // An administrator's call may have turned access control off.
                permissions.enforce();
            }
            differences.add(table.compare(method.grpc().getFullMethodName(), passed));
        }

        assertThat(differences).containsOnly("");
    }

    @Test
    void revokingATokenEndsItsStream() throws Exception {
        TestAccessControl permissions = TestAccessControl.enforce(node()).token("watcher", "reader");

        try (var stream = api.post("events/watch", "", as("watcher"))) {
            stream.nextWith("/revision");
            permissions.revoke("watcher");
            api.post("kv/put", "{'put': {'key': 'YQ=='}}", as("root")).close();
            assertThat(String.join("\n", stream.body().lines().toList()))
                    .contains("event: error", "UNAUTHENTICATED")
                    .doesNotContain("EVENT_KIND_KEY");
        }
    }

    @Test
    void writesAndDenialsAreAuditedWithTheCallerAndItsAddress(@TempDir Path directory) throws Exception {
        try (AuditedNode audited = new AuditedNode(directory)) {
            audited.permissions().token("viewer", "reader");
            JsonApiClient client = new JsonApiClient(audited.node());
            audited.newLines();

            client.post("kv/put", "{'put': {'key': 'YQ=='}}", as("root")).close();
            client.post("kv/put", "{'put': {'key': 'YQ=='}}", as("viewer")).close();

            assertThat(audited.newLines())
                    .allSatisfy(line -> assertThat(line.toString())
                            .contains("\"interface\":\"api\"", "127.0.0.1", "store.v1.KV/Put"))
                    .extracting(line -> line.get("event").asString() + " "
                            + line.get("principal").asString())
                    .containsExactlyInAnyOrder("change token:root", "refused token:viewer");
        }
    }

    private boolean passes(ApiMethod method, String caller, String name) throws Exception {
        String request = JsonFormat.printer()
                .print(SampleRequest.about(name, method.proto().getInputType()));
        try (var response = api.post(method.path(), request, as(caller))) {
            if (response.status() == 200 && method.path().equals("subscriptions/subscribe")) {
                // The stream reports a denied subscription in an event.
                return !response.nextWith("/updates").toString().contains("PERMISSION_DENIED");
            }
            // A failed login was not denied by the authorizer.
            return (response.status() != 401 && response.status() != 403)
                    || response.error().contains("user or password: wrong");
        }
    }

    private static String[] as(String caller) {
        return caller.equals(CallerKinds.ANONYMOUS)
                ? new String[0]
                : new String[] {"Authorization", "Bearer " + TestAccessControl.secret(caller)};
    }
}
