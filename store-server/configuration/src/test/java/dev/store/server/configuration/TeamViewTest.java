package dev.store.server.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListGraysRequest;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigValidateRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.ListLocksRequest;
import dev.store.api.v1.ListLocksResponse;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockSummary;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.server.testing.OneSecuredNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the members of a team with prefix grants see and leave behind. */
class TeamViewTest extends OneSecuredNode {
    private String token;

    @BeforeEach
    void createTeam() {
        access().changeRole(role(name()).toBuilder()
                .addAddGrants(keys(name()).toBuilder().setKind(AccessKind.ACCESS_KIND_SERVICES))
                .addAddGrants(keys("g/" + name()).toBuilder().setKind(AccessKind.ACCESS_KIND_CONFIGURATION))
                .build());
        access().changeUser(user(name(), name()));
        token = login(name());
    }

    private ConfigGrpc.ConfigBlockingStub config(String caller) {
        return as(caller, ConfigGrpc.newBlockingStub(node().channel()));
    }

    private static ConfigDraft.Builder draft(String name) {
        return ConfigDraft.newBuilder()
                .setKey(ConfigKey.newBuilder().setGroup("g").setName(name))
                .setContent(ByteString.copyFromUtf8("needle"));
    }

    @Test
    void listsWatchesAndSearchesCanLeaveOutWhatIsNotReadable() {
        for (String name : List.of("0-other", name(), "zz-other")) {
            as(administrator(), node().discovery())
                    .register(RegisterRequest.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setService(name)
                                    .setNode("h")
                                    .setId("1")
                                    .setAddress("10.0.0.1"))
                            .build());
            config(administrator())
                    .publish(ConfigPublishRequest.newBuilder()
                            .addDrafts(draft(name))
                            .build());
        }
        var discovery = as(token, node().discovery());
        assertRefused(
                ErrorCode.PERMISSION_DENIED, () -> discovery.listServices(ListServicesRequest.getDefaultInstance()));
        assertThat(discovery
                        .listServices(ListServicesRequest.newBuilder()
                                .setReadableOnly(true)
                                .build())
                        .getServicesList())
                .extracting(ServiceSummary::getService)
                .containsExactly(name());
        var watch = discovery.watchServices(WatchServicesRequest.newBuilder()
                .setAllInstances(true)
                .setReadableOnly(true)
                .build());
        assertThat(watch.next().getInstances(0).getInstance().getService()).isEqualTo(name());
        assertThat(watch.next().getComplete()).isTrue();
        assertThat(config(token)
                        .search(ConfigSearchRequest.newBuilder()
                                .setPattern("needle")
                                .setReadableOnly(true)
                                .build())
                        .toString())
                .contains(name())
                .doesNotContain("other");
    }

    @Test
    void filteredListsArePagedAndAreDeniedWhereNothingIsReadable() {
        for (String name : List.of("1-other", name() + "1", name() + "2", "zzz-other")) {
            config(administrator())
                    .publish(ConfigPublishRequest.newBuilder()
                            .addDrafts(draft(name))
                            .build());
            config(administrator())
                    .startGray(ConfigStartGrayRequest.newBuilder()
                            .setDraft(draft(name).setContent(ByteString.copyFromUtf8("canary")))
                            .setRule(ConfigGrayRule.newBuilder().setPercent(5))
                            .build());
            config(administrator())
                    .setSchema(ConfigSetSchemaRequest.newBuilder()
                            .setGroup("g")
                            .setName(name + ".json")
                            .setSchema(ByteString.copyFromUtf8("{}"))
                            .build());
        }
        for (boolean stored : List.of(false, true)) {
            var list = ConfigListRequest.newBuilder().setWithContent(stored).setLimit(1);
            assertRefused(ErrorCode.PERMISSION_DENIED, () -> config(token).list(list.build()));
            ConfigListResponse first =
                    config(token).list(list.setReadableOnly(true).build());
            ConfigListResponse last = config(token)
                    .list(list.setAfter(first.getEntries(0).getKey()).build());
            assertThat(List.of(first, last))
                    .extracting(page -> page.getEntries(0).getKey().getName() + " " + page.getMore())
                    .containsExactly(name() + "1 true", name() + "2 false");
            assertRefused(
                    ErrorCode.PERMISSION_DENIED,
                    () -> config(token).list(list.setGroup("h").build()));
        }
        assertThat(config(token)
                        .listGrays(ConfigListGraysRequest.newBuilder()
                                .setReadableOnly(true)
                                .build())
                        .getGraysList())
                .extracting(gray -> gray.getKey().getName())
                .containsExactly(name() + "1", name() + "2");
        assertThat(config(token)
                        .listSchemas(ConfigListSchemasRequest.newBuilder()
                                .setReadableOnly(true)
                                .build())
                        .getSchemasList())
                .extracting(ConfigSchema::getName)
                .containsExactly(name() + "1.json", name() + "2.json");
    }

    @Test
    void filteredListOfLocksHasOnlyReadableOnes() {
        var locks = as(token, LocksGrpc.newBlockingStub(node().channel()));
        var list =
                ListLocksRequest.newBuilder().setReadableOnly(true).setLimit(1).build();
        assertRefused(ErrorCode.PERMISSION_DENIED, () -> locks.listLocks(list));
        access().changeRole(ChangeRoleRequest.newBuilder()
                .setName(name())
                .addAddGrants(keys(name()).toBuilder().setKind(AccessKind.ACCESS_KIND_LOCKS))
                .build());
        long lease = as(administrator(), LeaseGrpc.newBlockingStub(node().channel()))
                .grant(LeaseGrantRequest.newBuilder().setTtlMs(60_000).build())
                .getLeaseId();
        for (String name : List.of("0-other", name(), "zz-other")) {
            as(administrator(), LocksGrpc.newBlockingStub(node().channel()))
                    .lock(LockRequest.newBuilder()
                            .setName(name)
                            .setOwner("o")
                            .setLeaseId(lease)
                            .build());
        }
        ListLocksResponse page = locks.listLocks(list);
        assertThat(page.getLocksList()).extracting(LockSummary::getName).containsExactly(name());
        assertThat(page.getMore()).isFalse();
    }

    @Test
    void everyStepOfACanaryReleaseKeepsItsReasonAndPrincipal() {
        ConfigKey key = draft(name()).getKey();
        var start = ConfigStartGrayRequest.newBuilder()
                .setKey(key)
                .setRule(ConfigGrayRule.newBuilder().setPercent(5));
        var end = ConfigEndGrayRequest.newBuilder().setKey(key);
        config(token).startGray(start.clone().setDraft(draft(name())).build());
        config(administrator()).abortGray(end.setComment("errors").build());
        config(token)
                .startGray(start.clone()
                        .setDraft(draft(name()))
                        .setComment("careful")
                        .build());
        config(token).startGray(start.setComment("wider").build());
        config(administrator()).promoteGray(end.setComment("fine").build());

        List<ConfigEntry> versions = config(token)
                .history(ConfigHistoryRequest.newBuilder().setKey(key).build())
                .getVersionsList();
        assertThat(versions).extracting(ConfigEntry::getPrincipal).containsOnly(name());
        assertThat(versions.get(0).getComment()).isEqualTo("careful");
        assertThat(versions)
                .flatExtracting(ConfigEntry::getCanaryStepsList)
                .allMatch(step -> step.getAtMs() > 0)
                .extracting(step -> step.getAction() + " " + step.getPrincipal() + " " + step.getComment())
                .containsExactly(
                        "ACTION_RULE_CHANGED " + name() + " wider",
                        "ACTION_PROMOTED root fine",
                        "ACTION_ABORTED root errors");
    }

    @Test
    void validationWarnsOnlyOfMissingEntriesThatTheCallerMayRead() {
        var request = ConfigValidateRequest.newBuilder()
                .setKey(draft(name()).getKey())
                .setContent(ByteString.copyFromUtf8("${secret/db}"))
                .build();
        assertThat(config(token).validate(request).getProblemsList()).isEmpty();
        assertThat(config(administrator()).validate(request).getProblemsList())
                .singleElement()
                .matches(problem -> problem.getWarning() && problem.getMessage().contains("secret/db"));
    }
}
