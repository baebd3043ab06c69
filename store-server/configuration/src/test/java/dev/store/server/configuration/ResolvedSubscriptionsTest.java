package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.instance;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Grant;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.testing.ConfigCalls;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests subscriptions that resolve placeholders, on two members that enforce access control. */
@Tag("slow")
class ResolvedSubscriptionsTest {
    private static final String WITHHELD = "rejected; the reason is withheld";

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static TestAccessControl access;
    private static ConfigGrpc.ConfigBlockingStub root;

    private final List<WireSubscriber> open = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        Path key = directory.resolve("master.key");
        var _ = MasterKeyFile.add(key);
        String audit = directory.resolve(TestCluster.NODE_NAME + ".audit").toString();
        cluster = TestCluster.start(
                directory.resolve("data"), 2, Map.of("secrets.key-file", key.toString(), "audit.file", audit));
        access = TestAccessControl.enforce(cluster.node(0));
        root = ConfigGrpc.newBlockingStub(access.as("root"));
        TestCluster.awaitServed("secrets", () -> publish(secret("start/db", "pw: a")));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void closeSubscribers() {
        open.forEach(WireSubscriber::close);
    }

    @Test
    void aChangeOfAnyUsedEntryIsDeliveredToResolvingSubscribersOnly() {
        publish(
                plain("t/app", "url: \"${t/mid:url}\""),
                plain("t/mid", "url: \"db:${t/db:pw}\""),
                secret("t/db", "pw: a"));
        WireSubscriber resolving = subscribe(0, "root", resolving("i", "t/app").setWithJson(true));
        WireSubscriber released = subscribe(0, "root", WireSubscriber.to("t/app"));

        publish(secret("t/db", "pw: b"));
        ConfigEntry rotated = resolving.change(2).getEntry();
        assertThat(rotated)
                .isEqualTo(fresh("t/app", "i").toBuilder()
                        .setJson(rotated.getJson())
                        .build());
        assertThat(rotated.getSecret()).isTrue();
        assertThat(rotated.getJson().toStringUtf8()).isEqualTo("{\"url\":\"db:b\"}");

        publish(plain("t/app", "url: none"));
        resolving.awaitChanges(3);
        publish(secret("t/db", "pw: c"));
        publish(plain("t/app", "url: $${t/db}"));
        resolving.awaitChanges(4);
        released.awaitChanges(3);

        assertThat(resolving.received())
                .containsExactly(
                        "t/app 1 PRESENT url: \"db:a\"",
                        "t/app 1 NEXT url: \"db:b\"",
                        "t/app 2 NEXT url: none",
                        "t/app 3 NEXT url: ${t/db}");
        assertThat(resolving.messages()).allMatch(message -> message.getResolved());
        assertThat(released.received())
                .containsExactly(
                        "t/app 1 PRESENT url: \"${t/mid:url}\"",
                        "t/app 2 NEXT url: none",
                        "t/app 3 NEXT url: $${t/db}");
        assertThat(released.messages()).noneMatch(message -> message.getResolved());
    }

    @Test
    void theChangesOfOneRevisionArriveTogether() {
        publish(
                plain("one/a", "v: 1"),
                plain("one/b", "v: ${onev/db:v}"),
                secret("one/c", "v: 1"),
                secret("onev/db", "v: 1"));
        WireSubscriber subscriber = subscribe(0, "root", resolving("i").addGroups("one"));
        int before = subscriber.messages().size();

        publish(plain("one/a", "v: 2"), secret("one/c", "v: 2"), secret("onev/db", "v: 2"));

        subscriber.awaitChanges(6);
        assertThat(subscriber.messages()).hasSize(before + 1);
        assertThat(subscriber.received().subList(3, 6))
                .containsExactly("one/a 2 NEXT v: 2", "one/b 1 NEXT v: 2", "one/c 2 NEXT v: 2");
    }

    @Test
    void anotherMemberResumesAfterAResolution() {
        publish(plain("r/app", "v: ${r/db:v}"), secret("r/db", "v: 1"));
        ConfigEntry first =
                subscribe(0, "root", resolving("i", "r/app")).change(1).getEntry();

        assertThat(subscribe(1, "root", resumed("j", first)).changes()).isEmpty();
        publish(secret("r/db", "v: 2"));
        assertThat(subscribe(1, "root", resumed("k", first)).received()).containsExactly("r/app 1 NEXT v: 2");
    }

    @Test
    void anUnresolvedEntryIsReportedAndArrivesOnceItsTargetExists() {
        publish(plain("m/app", "v: ${m/db:v}"), plain("m/other", "v: 1"));
        WireSubscriber subscriber = subscribe(0, "root", resolving("i", "m/app", "m/other"));
        ConfigChange failed = subscriber.changes().stream()
                .filter(ConfigChange::hasUnresolved)
                .findFirst()
                .orElseThrow();
        assertThat(failed.getUnresolved().getCode()).isEqualTo("PLACEHOLDER_UNRESOLVED");
        assertThat(failed.getUnresolved().getMessage()).contains("${m/db:v}");
        assertThat(failed.getEntry().getContent()).isEmpty();
        assertThat(subscribe(1, "root", resumed("", failed.getEntry()))
                        .change(1)
                        .getUnresolved())
                .isEqualTo(failed.getUnresolved());

        publish(plain("m/db", "v: 7"));
        subscriber.acknowledge(subscriber.change(3).getEntry(), "");
        awaitStatus("m/app", "i runs 1 of 1");
        var _ = root.delete(ConfigDeleteRequest.newBuilder()
                .addDeletions(ConfigDeletion.newBuilder().setKey(key("m/db")))
                .addAllow("broken-references")
                .build());
        assertThat(subscriber.change(4).hasUnresolved()).isTrue();
        awaitStatus("m/app", "i runs 0 of 1 cannot resolve a placeholder");

        publish(plain("m/other", "v: 2"));
        assertThat(text(subscriber.change(5))).isEqualTo("v: 2");
    }

    @Test
    void aSecretNeedsRevealAlsoWhenAnotherSubscriberHasResolvedIt() {
        access.role("app", grant(AccessAction.ACCESS_ACTION_READ)).token("app", "app");
        publish(plain("p/app", "v: ${p/db:v}"), secret("p/db", "v: 1"));
        subscribe(0, "root", resolving("", "p/app"));
        WireSubscriber subscriber = subscribe(0, "app", resolving("i", "p/app"));
        assertThat(subscriber.change(1).getUnresolved().getCode()).isEqualTo("PERMISSION_DENIED");
        awaitStatus("p/app", "i runs 0 of 1 cannot resolve a placeholder: the subscriber lacks a permission");
        assertThat(status("p/db")).isEmpty();

        access.role("app", grant(AccessAction.ACCESS_ACTION_READ), grant(AccessAction.ACCESS_ACTION_REVEAL));
        ConfigEntry granted = subscriber.change(2).getEntry();
        assertThat(granted.getContent().toStringUtf8()).isEqualTo("v: 1");
        TestCluster.await(
                "the audit line",
                () -> audit().lines()
                        .anyMatch(line -> line.contains("token:app")
                                && line.contains("Config/Subscribe")
                                && line.contains("\"reveal\"")
                                && line.contains("\"db\"")));

        access.role("app", grant(AccessAction.ACCESS_ACTION_READ));
        publish(secret("p/db", "v: 2"));
        subscriber.awaitEnd();
        assertThat(subscriber.received()).noneMatch(change -> change.endsWith("v: 2"));
        assertThat(subscribe(0, "app", resumed("i", granted)).change(1).hasUnresolved())
                .isTrue();
        awaitStatus("p/db", "i runs 0 of 2 cannot resolve a placeholder: the subscriber lacks a permission");
    }

    @Test
    void theRolloutStatusFollowsPlaceholdersAndNeverShowsAStaleResolutionAsRunning() {
        publish(plain("s/app", "v: ${s/db:v}"), secret("s/db", "v: 1"));
        WireSubscriber subscriber = subscribe(1, "root", resolving("i", "s/app"));
        subscriber.acknowledge(subscriber.change(1).getEntry(), "");
        awaitStatus("s/db", "i runs 1 of 1");

        publish(secret("s/db", "v: 2"));
        assertThat(status("s/app")).isEqualTo("i runs 0 of 1");
        assertThat(status("s/db")).isEqualTo("i runs 1 of 2");

        subscriber.acknowledge(subscriber.change(2).getEntry(), "");
        awaitStatus("s/db", "i runs 2 of 2");
        assertThat(status("s/app")).isEqualTo("i runs 1 of 1");
    }

    @Test
    void aRejectionAbortsOnlyTheCanaryThatChangedEvenOnAnotherMember() {
        publish(plain("c/app", "v: ${c/db:v}${c/good:v}"), secret("c/db", "v: 1"), plain("c/good", "v: a"));
        canary(plain("c/good", "v: b"), "i");
        WireSubscriber first = subscribe(0, "root", resolving("i", "c/app"));
        WireSubscriber other = subscribe(0, "root", resolving("other", "c/app"));
        ConfigEntry running = first.change(1).getEntry();
        canary(secret("c/db", "v: 2"), "i");
        ConfigEntry bad = first.change(2).getEntry();
        assertThat(bad.getContent().toStringUtf8()).isEqualTo("v: 2b");
        assertThat(bad.getUsesGray()).isTrue();
        first.close();

        WireSubscriber second = subscribe(1, "root", resumed("i", bad));
        second.acknowledge(running, "");
        second.acknowledge(bad, "password 2 is wrong");

        assertThat(second.change(1).getEntry()).isEqualTo(running);
        assertThat(other.received()).containsExactly("c/app 1 PRESENT v: 1a");
        assertThat(history("c/db")).contains("rejected by i").doesNotContain("password 2");
        assertThat(status("c/good")).startsWith("i runs 2 of 2;");
        assertThat(status("c/db")).startsWith("i runs 1 of 1 " + WITHHELD);
    }

    @Test
    void aCanaryThatBreaksAPlaceholderIsAborted() {
        publish(plain("b/app", "v: ${b/db:v}"), secret("b/db", "v: 1"));
        WireSubscriber subscriber = subscribe(0, "root", resolving("i", "b/app"));

        canary(secret("b/db", "renamed: 1"), "i");

        assertThat(subscriber.change(2).hasUnresolved()).isTrue();
        assertThat(subscriber.change(3).getEntry())
                .isEqualTo(subscriber.change(1).getEntry());
    }

    @Test
    void aRejectionIsWithheldWheneverTheEntryCanLeadToASecret() {
        publish(
                plain("w/app", "v: ${w/db:v}"),
                secret("w/db", "v: 1"),
                plain("w/open", "v: ${w/home:v}"),
                plain("w/home", "v: ${HOME}"));
        ConfigEntry stored =
                ConfigEntry.newBuilder().setKey(key("w/app")).setVersion(1).build();
        subscribe(0, "root", resolving("a", "w/app").setResolve(false)).acknowledge(stored, "quote");
        subscribe(0, "root", resumed("b", stored).setResolve(false)).acknowledge(stored, "quote");
        subscribe(0, "root", resolving("c", "w/app")).acknowledge(fresh("w/app", "c"), "quote");
        subscribe(0, "root", resolving("d", "w/open")).acknowledge(fresh("w/open", "d"), "quote");
        subscribe(0, "root", resolving("e", "w/home").setResolve(false)).acknowledge("w/home", 1, "quote");

        TestCluster.await("three rejections", () -> status("w/app").split(WITHHELD, -1).length == 4);
        awaitStatus("w/home", "d runs 0 of 1 quote;e runs 0 of 1 quote");
    }

    @Test
    void aResolutionIdHasALimit() {
        ConfigEntry known = ConfigEntry.newBuilder()
                .setKey(key("l/app"))
                .setResolution("x".repeat(40_000))
                .build();
        try (WireSubscriber subscriber = new WireSubscriber(access.as("root"), resumed("i", known))) {
            subscriber.awaitEnd();
            assertThat(GrpcErrors.fromGrpc(Objects.requireNonNull(subscriber.failure()))
                            .code())
                    .isEqualTo(ErrorCode.TOO_LARGE);
        }
    }

    @Test
    void theUsesOfOneSubscriptionHaveALimit() {
        int targets = 250;
        int fitting = Limits.CONFIG_SUBSCRIPTION_USES / targets;
        String all =
                IntStream.range(0, targets).mapToObj(i -> "${uv/" + i + "}").collect(Collectors.joining());
        publishMany("uv/", targets, "x");
        publishMany("u/", fitting + 1, all);

        WireSubscriber subscriber = subscribe(0, "root", resolving("i").addGroups("u"));

        assertThat(subscriber.changes())
                .hasSize(fitting + 1)
                .filteredOn(ConfigChange::hasUnresolved)
                .singleElement()
                .matches(change -> change.getUnresolved().getMessage().contains("split the subscription"));
    }

    private static void publishMany(String prefix, int count, String content) {
        for (int from = 0; from < count; from += Limits.CONFIG_RELEASE_ENTRIES) {
            publish(IntStream.range(from, Math.min(count, from + Limits.CONFIG_RELEASE_ENTRIES))
                    .mapToObj(i -> ConfigCalls.text(prefix + i, content))
                    .toArray(ConfigDraft.Builder[]::new));
        }
    }

    @Test
    void subscribersReachWhatAFreshReadReturnsWhileReferencesChange() {
        Random random = new Random(7);
        publish(plain("x/0", "v: a"), plain("x/1", "v: a"), plain("x/2", "v: a"), plain("x/3", "v: a"));
        List<WireSubscriber> subscribers =
                List.of(subscribe(0, "root", resolving("i", "x/0")), subscribe(1, "root", resolving("i", "x/0")));
        for (int step = 0; step < 60; step++) {
            int entry = random.nextInt(4);
            String reference = entry == 3 ? "" : "${x/" + random.nextInt(entry + 1, 4) + ":v}";
            publish(plain("x/" + entry, "v: s" + step + reference));
            if (step % 4 == 3) {
                ConfigEntry expected = fresh("x/0", "i");
                subscribers.forEach(subscriber -> TestCluster.await(
                        "the state after a burst",
                        () -> subscriber
                                .change(subscriber.changes().size())
                                .getEntry()
                                .equals(expected)));
            }
        }
    }

    private static ConfigDraft.Builder plain(String entry, String content) {
        return typed(entry, ConfigType.CONFIG_TYPE_YAML, content);
    }

    private static ConfigDraft.Builder secret(String entry, String content) {
        return plain(entry, content).setSecret(true);
    }

    private static void publish(ConfigDraft.Builder... drafts) {
        var _ = root.publish(release(drafts));
    }

    private static void canary(ConfigDraft.Builder draft, String instance) {
        var _ = root.startGray(ConfigStartGrayRequest.newBuilder()
                .setDraft(draft)
                .setRule(ConfigGrayRule.newBuilder().addInstances(instance))
                .setAutoAbort(1)
                .addRejectionsFrom("token:root")
                .addAllow("broken-references")
                .build());
    }

    private static Grant grant(AccessAction action) {
        return Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                .addActions(action)
                .build();
    }

    private static ConfigSubscription.Builder resolving(String id, String... entries) {
        return WireSubscriber.to(entries).setInstance(instance(id)).setResolve(true);
    }

    private static ConfigSubscription.Builder resumed(String id, ConfigEntry known) {
        return resolving(id)
                .addEntries(known.getKey())
                .addKnown(ConfigKnown.newBuilder()
                        .setKey(known.getKey())
                        .setVersion(known.getVersion())
                        .setResolution(known.getResolution()));
    }

    private WireSubscriber subscribe(int member, String token, ConfigSubscription.Builder subscription) {
        Metadata headers = new Metadata();
        headers.put(Authorizer.AUTHORIZATION, "Bearer " + TestAccessControl.secret(token));
        Channel channel = ClientInterceptors.intercept(
                cluster.node(member).channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
        WireSubscriber subscriber = new WireSubscriber(channel, subscription);
        open.add(subscriber);
        return subscriber.awaitInStep();
    }

    private static ConfigEntry fresh(String entry, String id) {
        return root.get(ConfigGetRequest.newBuilder()
                        .setKey(key(entry))
                        .setSeenBy(instance(id))
                        .setResolve(true)
                        .build())
                .getEntry();
    }

    private static String text(ConfigChange change) {
        ByteString content = change.getEntry().getContent();
        return content.toStringUtf8();
    }

    private static String status(String entry) {
        return String.join(
                ";",
                root
                        .receipts(ConfigReceiptsRequest.newBuilder()
                                .setKey(key(entry))
                                .build())
                        .getReceiptsList()
                        .stream()
                        .map(receipt -> (receipt.getInstance().getId() + " runs " + receipt.getRunningVersion() + " of "
                                        + receipt.getMeantVersion() + " " + receipt.getFailure())
                                .strip())
                        .toList());
    }

    private static void awaitStatus(String entry, String start) {
        TestCluster.await(
                start + " (was: " + status(entry) + ")", () -> status(entry).startsWith(start));
    }

    private static String history(String entry) {
        return root.history(ConfigHistoryRequest.newBuilder().setKey(key(entry)).build())
                .toString();
    }

    private static String audit() {
        try {
            return Files.readString(directory.resolve(cluster.node(0).name() + ".audit"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
