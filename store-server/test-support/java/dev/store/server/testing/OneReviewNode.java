package dev.store.server.testing;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.typed;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewGetRequest;
import dev.store.api.v1.ReviewGetResponse;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewListRequest;
import dev.store.api.v1.ReviewListResponse;
import dev.store.api.v1.ReviewRuleRequest;
import dev.store.api.v1.ReviewRuleResponse;
import dev.store.api.v1.ReviewSubmitRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** A base class for review tests, on a node that enforces access control. Each test has its own namespace. */
public abstract class OneReviewNode extends OneNode {
    public static final String ENTRY = "pay/limits";
    public static final ConfigGrayRule HALF =
            ConfigGrayRule.newBuilder().setPercent(50).build();

    protected TestAccessControl access;
    protected String namespace;

    @BeforeEach
    protected void prepare() {
        namespace = "n" + Integer.toHexString(name().hashCode());
        access = TestAccessControl.enforce(node())
                .role("approver", grant("", AccessAction.ACCESS_ACTION_APPROVE))
                .role(
                        "elsewhere",
                        grant(
                                "other/",
                                AccessAction.ACCESS_ACTION_READ,
                                AccessAction.ACCESS_ACTION_WRITE,
                                AccessAction.ACCESS_ACTION_APPROVE))
                .token("alice", "writer", "operator", "approver")
                .token("bob", "writer", "operator", "approver")
                .token("carol", "writer")
                .token("dave", "elsewhere");
    }

    public static Grant grant(String prefix, AccessAction... actions) {
        return Grant.newBuilder()
                .setNamespace("*")
                .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .addAllActions(List.of(actions))
                .build();
    }

    protected ConfigGrpc.ConfigBlockingStub config(String token) {
        return ConfigGrpc.newBlockingStub(access.as(token));
    }

    protected ReviewGrpc.ReviewBlockingStub review(String token) {
        return ReviewGrpc.newBlockingStub(access.as(token));
    }

    public static ConfigDraft.Builder text(String entry, String content) {
        return typed(entry, ConfigType.CONFIG_TYPE_TEXT, content);
    }

    protected ConfigPublishRequest.Builder publication(String entry, String content) {
        return ConfigPublishRequest.newBuilder().setNamespace(namespace).addDrafts(text(entry, content));
    }

    protected ConfigStartGrayRequest canary(String content) {
        return ConfigStartGrayRequest.newBuilder()
                .setNamespace(namespace)
                .setDraft(text(ENTRY, content))
                .setRule(HALF)
                .build();
    }

    protected ConfigStartGrayRequest widening() {
        return ConfigStartGrayRequest.newBuilder()
                .setNamespace(namespace)
                .setKey(key(ENTRY))
                .setRule(HALF.toBuilder().setPercent(100))
                .build();
    }

    protected ConfigEndGrayRequest end() {
        return ConfigEndGrayRequest.newBuilder()
                .setNamespace(namespace)
                .setKey(key(ENTRY))
                .build();
    }

    protected ReviewRuleRequest rule(String group) {
        return ReviewRuleRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup(group)
                .build();
    }

    protected ReviewRuleResponse require(String group) {
        return review("alice").setRule(rule(group));
    }

    protected ReviewSubmitRequest submission(ReviewChange.Builder change) {
        return ReviewSubmitRequest.newBuilder()
                .setNamespace(namespace)
                .setChange(change)
                .build();
    }

    protected long submit(String token, ReviewChange.Builder change) {
        return review(token).submit(submission(change)).getRequest().getId();
    }

    protected long request(String token, String entry, String content) {
        return submit(token, ReviewChange.newBuilder().setPublish(publication(entry, content)));
    }

    protected ReviewGetResponse show(String token, long id) {
        return review(token)
                .get(ReviewGetRequest.newBuilder()
                        .setNamespace(namespace)
                        .setId(id)
                        .build());
    }

    protected ReviewListResponse list(String token, long before) {
        return review(token)
                .list(ReviewListRequest.newBuilder()
                        .setNamespace(namespace)
                        .setBeforeId(before)
                        .build());
    }

    protected ReviewDecisionRequest decision(long id) {
        return ReviewDecisionRequest.newBuilder()
                .setNamespace(namespace)
                .setId(id)
                .build();
    }

    protected ConfigEntry newest(String entry) {
        return config("root")
                .get(ConfigGetRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key(entry))
                        .build())
                .getEntry();
    }

    protected List<ConfigEntry> history() {
        return config("root")
                .history(ConfigHistoryRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key(ENTRY))
                        .build())
                .getVersionsList();
    }
}
