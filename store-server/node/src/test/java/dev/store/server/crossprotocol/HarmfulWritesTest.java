package dev.store.server.crossprotocol;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ReviewChange;
import dev.store.server.testing.ReferringNode;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests that every kind of write is refused before it does a harm, unless its request allows that harm. */
class HarmfulWritesTest extends ReferringNode {
    private static final String DB = "vault/db";
    private static final String USES_DB = "t: \"${vault/db:token}\"";

    private ConfigPublishRequest.Builder plain(ConfigDraft.Builder... drafts) {
        return drafts(drafts).toBuilder().clearAllow();
    }

    private ConfigDeleteRequest plainDeletion(String entry) {
        return deletion(entry).toBuilder().clearAllow().build();
    }

    private ConfigApplyRequest.Builder step() {
        return ConfigApplyRequest.newBuilder().setNamespace(namespace);
    }

    private ConfigRollbackRequest rollback(String entry, long version) {
        return ConfigRollbackRequest.newBuilder()
                .setNamespace(namespace)
                .setKey(key(entry))
                .setToVersion(version)
                .build();
    }

    private static StoreException assertRefused(Harm harm, ThrowingCallable write) {
        StoreException error = refused(
                harm == Harm.BROKEN_REFERENCES ? ErrorCode.PLACEHOLDER_UNRESOLVED : ErrorCode.UNSAFE_CHANGE, write);
        assertThat(error.details()).containsEntry(Harm.DETAIL, harm.id());
        assertThat(error).hasMessageEndingWith("--allow " + harm.id());
        return error;
    }

    /** Tries a draft in every write that takes one. */
    private void assertDraftRefused(Harm harm, String token, ConfigDraft.Builder draft) {
        List<ThrowingCallable> writes = List.of(
                () -> config(token).publish(plain(draft).build()),
                () -> config(token).publish(plain(draft).setDryRun(true).build()),
                () -> config(token).apply(step().addDrafts(draft).build()),
                () -> config(token)
                        .startGray(canary("").toBuilder().setDraft(draft).build()),
                () -> submit(token, ReviewChange.newBuilder().setPublish(plain(draft))));
        writes.forEach(write -> assertRefused(harm, write));
    }

    private void assertDeletionRefused(Harm harm, String entry) {
        assertRefused(harm, () -> config("root").delete(plainDeletion(entry)));
        assertRefused(
                harm,
                () -> config("root")
                        .apply(step().addAllDeletions(deletion(entry).getDeletionsList())
                                .build()));
        assertRefused(harm, () -> submit("alice", ReviewChange.newBuilder().setDelete(plainDeletion(entry))));
    }

    @Test
    void contentWithoutValuesDoesNotReplaceValues() {
        config("root").publish(plain(yaml(ENTRY, "")).build());
        config("root").publish(plain(yaml(ENTRY, "# none yet")).build());
        publish("root", yaml(ENTRY, "max: 1"), yaml(DB, "token: a").setSecret(true));

        assertDraftRefused(Harm.EMPTY_CONTENT, "carol", yaml(ENTRY, ""));
        assertRefused(Harm.EMPTY_CONTENT, () -> config("root").rollback(rollback(ENTRY, 1)));
        for (ConfigDraft.Builder draft : List.of(
                yaml(ENTRY, "---\n# nothing\n"),
                yaml(DB, "\n"),
                yaml(DB, "db:\n  token: \n  user: \"\""),
                typed(ENTRY, ConfigType.CONFIG_TYPE_JSON, "{\n  \"max\": \"\"\n}"),
                typed(ENTRY, ConfigType.CONFIG_TYPE_TOML, "[limits]"),
                text(ENTRY, " \n"),
                typed(ENTRY, ConfigType.CONFIG_TYPE_JSON, "{\n}"),
                typed(ENTRY, ConfigType.CONFIG_TYPE_JSON, "null"),
                typed(ENTRY, ConfigType.CONFIG_TYPE_PROPERTIES, "! max=1"))) {
            assertRefused(
                    Harm.EMPTY_CONTENT,
                    () -> config("root").publish(plain(draft).build()));
        }
        assertThat(newest(ENTRY).getVersion()).isEqualTo(3);

        config("root")
                .startGray(canary("").toBuilder().addAllow("empty-content").build());
        assertRefused(Harm.EMPTY_CONTENT, () -> config("root").promoteGray(end()));
        config("root").promoteGray(end().toBuilder().addAllow("empty-content").build());
        assertThat(newest(ENTRY).getContent()).isEmpty();
    }

    @Test
    void noWriteBreaksAnEntryThatResolves() {
        publish("root", yaml(DB, "user: a"));
        publish("root", yaml(DB, "token: b"), yaml(ENTRY, USES_DB));

        assertDraftRefused(Harm.BROKEN_REFERENCES, "carol", yaml(DB, "user: c"));
        assertDraftRefused(Harm.BROKEN_REFERENCES, "carol", yaml(ENTRY, "t: ${vault/db:typo}"));
        assertDraftRefused(Harm.BROKEN_REFERENCES, "carol", yaml("spring/application.yml", "t: ${vault/db:typo}"));
        assertDeletionRefused(Harm.BROKEN_REFERENCES, DB);
        assertRefused(Harm.BROKEN_REFERENCES, () -> config("root").rollback(rollback(DB, 1)));
        assertThat(newest(DB).getVersion()).isEqualTo(2);
        assertThat(config("root")
                        .publish(plain(yaml("web/new", "t: ${later/db:a}")).build())
                        .getWarningsList())
                .hasSize(1);
    }

    @Test
    void anApprovalIsRefusedForAHarmThatHasArisenSinceTheSubmission() {
        publish("root", yaml(DB, "token: b"));
        long id = submit("alice", ReviewChange.newBuilder().setDelete(plainDeletion(DB)));
        publish("root", yaml(ENTRY, USES_DB));

        assertThat(assertRefused(Harm.BROKEN_REFERENCES, () -> review("bob").approve(decision(id))))
                .hasMessageContaining("submit it again");
        long allowed = submit("alice", ReviewChange.newBuilder().setDelete(deletion(DB)));
        assertThat(review("bob").approve(decision(allowed)).getWarningsList()).hasSize(1);
    }

    @Test
    void noWriteRemovesProtection() {
        String policy = "store.traffic/ledger";
        publish("root", yaml(policy, "timeout: 1s"));
        publish("root", yaml(policy, "tls: {mode: mutual}"));

        assertDraftRefused(Harm.LOST_PROTECTION, "root", yaml(policy, "timeout: 3s"));
        assertDeletionRefused(Harm.LOST_PROTECTION, policy);
        assertRefused(Harm.LOST_PROTECTION, () -> config("root").rollback(rollback(policy, 1)));
        assertThat(newest(policy).getVersion()).isEqualTo(2);
    }

    @Test
    void noWriteLocksOutAReader() {
        publish("root", yaml(DB, "token: a").setSecret(true), yaml(ENTRY, "t: 1"));

        assertDraftRefused(Harm.LOST_READERS, "root", yaml(ENTRY, USES_DB));
        assertThat(assertRefused(
                        Harm.LOST_READERS,
                        () -> config("root")
                                .publish(plain(yaml(ENTRY, "t: 2").setSecret(true))
                                        .build())))
                .hasMessageContaining("token:carol");
    }

    @Test
    void aCheckThatTheCallerMayNotMakeIsAFailure() {
        publish("root", yaml(DB, "token: a").setSecret(true));
        ConfigSetSchemaRequest.Builder schema = ConfigSetSchemaRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup("vault")
                .setSchema(ByteString.copyFromUtf8("{}"));

        assertDraftRefused(Harm.UNCHECKED, "dave", yaml("other/app", USES_DB));
        assertRefused(Harm.UNCHECKED, () -> config("alice").setSchema(schema.build()));
        assertThat(config("alice")
                        .setSchema(schema.addAllow("unchecked").build())
                        .getWarningsList())
                .hasSize(1);
    }

    @Test
    void aRefusalNamesEveryHarmThatIsNotAllowed() {
        publish("root", yaml(DB, "token: b"), yaml(ENTRY, USES_DB));
        ConfigPublishRequest.Builder emptying = plain(yaml(DB, ""));

        assertThat(refused(
                                ErrorCode.PLACEHOLDER_UNRESOLVED,
                                () -> config("root").publish(emptying.build()))
                        .details())
                .containsEntry(Harm.DETAIL, "empty-content,broken-references");
        assertRefused(
                Harm.EMPTY_CONTENT,
                () -> config("root")
                        .publish(emptying.addAllow("broken-references").build()));
        refused(
                ErrorCode.INVALID_ARGUMENT,
                () -> config("root").publish(emptying.addAllow("all").build()));
    }

    @Test
    void anAutomaticAbortNeedsItsPrincipals() {
        var automatic = canary("2").toBuilder().setAutoAbort(1);

        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> config("root").startGray(automatic.build())))
                .hasMessageContaining("--rejections-from");
        for (String unknown : List.of("carol", "token:typo")) {
            var request = automatic.clone().addRejectionsFrom(unknown).build();
            assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> config("root").startGray(request)))
                    .hasMessageContaining(unknown);
        }
        config("root").startGray(automatic.addRejectionsFrom("token:carol").build());
        assertThat(config("root").startGray(canary("3")).getVersion()).isEqualTo(2);
    }
}
