package dev.store.server.kernel.auth;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigListSchemasResponse;
import dev.store.api.v1.ConfigSearchResponse;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.GetZnodeResponse;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.ListLocksResponse;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.RangeResponse;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.TrafficWatchResponse;
import dev.store.api.v1.TxnResponse;
import dev.store.api.v1.WatchResponse;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessUserRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that each kind of record is found in a response, whether the response is a message or already serialized. */
class ResponseCheckTest {
    private static final PermissionSet OWN = ownNames();

    private record Frame(ByteString data, String namespace) implements EncodedResponse {}

    private static PermissionSet ownNames() {
        AccessRoleRecord.Builder role = AccessRoleRecord.newBuilder();
        for (AccessKind kind : List.of(
                AccessKind.ACCESS_KIND_KEYS,
                AccessKind.ACCESS_KIND_SERVICES,
                AccessKind.ACCESS_KIND_LOCKS,
                AccessKind.ACCESS_KIND_CONFIGURATION)) {
            for (String prefix : List.of("own", "store.traffic/own")) {
                role.addGrants(Grant.newBuilder()
                        .setKind(kind)
                        .addActions(AccessAction.ACCESS_ACTION_READ)
                        .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix))));
            }
        }
        return AccessTable.empty()
                .withRole("own", role.build())
                .withUser("alice", AccessUserRecord.newBuilder().addRoles("own").build())
                .permissions("alice");
    }

    @Test
    void keys() throws Exception {
        assertChecked(
                RangeResponse.getDefaultInstance(), "result {entries {key: 'own/1' value: 'v'} entries {key: 'NAME'}}");
        assertChecked(
                TxnResponse.getDefaultInstance(), "result {results {txn {results {put {previous {key: 'NAME'}}}}}}");
        assertChecked(WatchResponse.getDefaultInstance(), "events {entry {key: 'own'} previous {key: 'NAME'}}");
    }

    @Test
    void znodes() throws Exception {
        assertChecked(GetZnodeResponse.getDefaultInstance(), "node {path: 'NAME'}");
        assertChecked(GetZnodeResponse.getDefaultInstance(), "node {path: 'own'} children {path: 'NAME'}");
    }

    @Test
    void configuration() throws Exception {
        assertChecked(ConfigSubscribeResponse.getDefaultInstance(), "changes {entry {key {group: 'NAME' name: 'a'}}}");
        assertChecked(ConfigSearchResponse.getDefaultInstance(), "matches {key {group: 'NAME' name: 'a'}}");
        assertChecked(ConfigListSchemasResponse.getDefaultInstance(), "schemas {group: 'NAME'}");
        assertChecked(TrafficWatchResponse.getDefaultInstance(), "policies {policy {service: 'NAME'}}");
    }

    @Test
    void servicesAndLocks() throws Exception {
        assertChecked(ResolveResponse.getDefaultInstance(), "instances {instance {service: 'NAME' address: 'a'}}");
        assertChecked(WatchServicesResponse.getDefaultInstance(), "removed {service: 'NAME'}");
        assertChecked(ListServicesResponse.getDefaultInstance(), "services {service: 'NAME'}");
        assertChecked(ListLocksResponse.getDefaultInstance(), "locks {name: 'NAME'}");
    }

    @Test
    void aWatchFrameIsCheckedInTheNamespaceOfItsWatch() throws Exception {
        Message events = parse(WatchResponse.getDefaultInstance(), "events {entry {key: 'own'}}");
        ResponseCheck check = new ResponseCheck(WatchResponse.getDescriptor());

        check.check(new Frame(events.toByteString(), "default"), OWN, "other");
        assertThatThrownBy(() -> check.check(new Frame(events.toByteString(), "other"), OWN, "default"))
                .hasMessageContaining("may not read");
    }

    private static void assertChecked(Message type, String template) throws Exception {
        ResponseCheck check = new ResponseCheck(type.getDescriptorForType());
        Message own = parse(type, template.replace("NAME", "own"));
        Message foreign = parse(type, template.replace("NAME", "secret"));

        for (Object response : List.of(own, own.toByteString())) {
            check.check(response, OWN, "default");
            assertThatThrownBy(() -> check.check(response, OWN, "other")).hasMessageContaining("may not read");
        }
        for (Object response : List.of(foreign, foreign.toByteString())) {
            assertThatThrownBy(() -> check.check(response, OWN, "default"))
                    .hasMessageContaining("may not read")
                    .hasMessageNotContaining("secret");
        }
    }

    private static Message parse(Message type, String text) throws TextFormat.ParseException {
        return TextFormat.parse(text, type.getClass());
    }
}
