package dev.store.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Entry;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.locks.HeldLock;
import dev.store.harness.Await;
import dev.store.harness.FaultProxy;
import dev.store.harness.Node;
import dev.store.harness.Restores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The scenarios that every client must pass. All clients run each scenario together, so they see each other's writes and compete for
 * the same locks. {@code -Dstore.clients=go,java} selects some of them, and {@code -Dstore.topology=BALANCER} a {@link Topology}.
 */
@Timeout(1_200)
class ClientScenariosIT {
    private static final AtomicInteger SCENARIOS = new AtomicInteger();
    /** A TTL that outlasts an outage on a busy machine. */
    private static final Duration LONG_TTL = Duration.ofSeconds(90);

    private static Testbed bed;

    /** The name of this scenario's service, lock and configuration group, and the prefix of its keys. */
    private final String name = Testbed.PREFIX + SCENARIOS.incrementAndGet();

    @BeforeAll
    @Timeout(1_200)
    static void start(@TempDir Path directory) throws Exception {
        Topology topology = Topology.valueOf(System.getProperty("store.topology", "MEMBERS"));
        bed = new Testbed(directory, topology, Testbed.Credential.TOKEN);
    }

    @AfterEach
    void reset() {
        bed.reset();
    }

    @AfterAll
    static void stop() {
        bed.close();
    }

    @Test
    void keysAndTransactionsAreWatchedFromAnEarlierRevision() {
        for (Driver driver : bed.drivers) {
            String key = name + "/" + driver;
            long created = driver.call("put", key, "one").number();
            assertThat(driver.call("swap", key, "other", "two").result()).isEqualTo("false");
            assertThat(driver.call("swap", key, "one", "two").result()).isEqualTo("true");
            assertThat(driver.call("get", key).result()).isEqualTo("two 2");
            long swapped = bed.stored(key).orElseThrow().modRevision();
            long deleted = driver.call("delete", key).number();
            assertThat(driver.call("get", key).result()).isEmpty();

            Request watch = driver.call("watch", key, created);
            watch.awaitExactly(List.of(
                    "put " + key + " " + created, "put " + key + " " + swapped, "delete " + key + " " + deleted));
            watch.close().result();
        }
    }

    @Test
    void requestsOutsideTheRoleAreDenied() {
        Stream.of(
                        bed.send("put", "other", "value"),
                        bed.send("watch", "other", 0),
                        bed.send("lock", "other", 10_000),
                        bed.send("register", "other", "CLIENT", 80, 1, 10_000),
                        bed.send(
                                "config",
                                "other",
                                "entry",
                                "CLIENT",
                                bed.caches(name).resolve("CLIENT")))
                .flatMap(List::stream)
                .forEach(request ->
                        assertThat(request.error()).as("%s", request).isEqualTo("PERMISSION_DENIED definite"));
    }

    @Test
    void picksFollowTheWeights() {
        bed.register(name, "heavy", 3);
        bed.register(name, "light", 1);
        for (Request list : bed.open("instances", name)) {
            list.awaitLatest("instances heavy light");
            String picks = list.driver().call("pick", list.id(), 4_000).result();
            // The bounds are seven standard deviations of a random pick.
            assertThat(Collections.frequency(List.of(picks.split(" ", -1)), "heavy"))
                    .as("%s", list)
                    .isBetween(2_800, 3_200);
        }
    }

    @Test
    void aDrainingInstanceLeavesTheListsBeforeItIsDeregistered() {
        bed.register(name, "other", 1);
        List<Request> registrations = bed.send("register", name, "CLIENT", 8080, 1, LONG_TTL.toMillis());
        registrations.forEach(Request::result);
        List<Request> lists = bed.open("instances", name);
        lists.forEach(list -> list.awaitLatest(bed.instances("other")));

        List<Request> drains = registrations.stream()
                .map(one -> one.driver().send("drain", one.id(), 8_000))
                .toList();

        lists.forEach(list -> list.awaitLatest("instances other"));
        assertThat(bed.registered(name)).filteredOn(ServiceInstance::draining).hasSameSizeAs(drains);
        drains.forEach(Request::result);
        assertThat(bed.registered(name)).extracting(ServiceInstance::id).containsExactly("other");
    }

    @Test
    void aCanaryReleaseReachesOnlyItsInstanceAndARejectionIsReported() {
        String entry = name + "/entry";
        bed.publish(name, "stable");
        List<Request> configs = bed.subscribe(name);
        for (Request config : configs) {
            String id = config.driver().toString();
            long canary = bed.admin
                    .config()
                    .startGray(Draft.of(entry, "for-" + id), GrayRule.instances(id))
                    .join();
            config.awaitLatest("applied " + canary + " for-" + id);
            bed.admin.config().abortGray(entry).join();
            Await.until(
                    Request.TIMEOUT, "the stable version", () -> config.latest().endsWith(" stable"));
        }
        long good = bed.admin
                .config()
                .publish(Draft.of(entry, "good"))
                .join()
                .first()
                .version();
        bed.publish(name, "bad");
        configs.forEach(config -> config.awaitLatest("rejected " + (good + 1)));
        // A new subscription must report both versions again.
        bed.disconnect();
        Await.until(
                Request.TIMEOUT,
                "no subscribers",
                () -> bed.admin.config().receipts(entry).join().subscribers().isEmpty());
        bed.heal();

        for (Request config : configs) {
            assertThat(config.events())
                    .filteredOn(event -> event.contains(" for-"))
                    .hasSize(1);
            bed.awaitRejection(entry, config.driver(), good);
        }
        bed.admin.config().delete(entry).join();
        configs.forEach(config -> config.awaitLatest("deleted"));
    }

    @Test
    void aSecretIsDeliveredButNotCached() throws IOException {
        bed.admin
                .config()
                .publish(Draft.of(name + "/entry", "correct-horse").secret())
                .join();
        Files.createDirectories(bed.caches(name));

        for (Request config : bed.subscribe(name)) {
            Await.until(Request.TIMEOUT, "the secret", () -> config.latest().endsWith(" correct-horse"));
            config.close().result();
        }

        String encoded =
                Base64.getEncoder().withoutPadding().encodeToString("correct-horse".getBytes(StandardCharsets.UTF_8));
        try (Stream<Path> files = Files.walk(bed.caches(name))) {
            files.filter(Files::isRegularFile)
                    .forEach(file -> assertThat(file)
                            .content(StandardCharsets.ISO_8859_1)
                            .doesNotContain("correct-horse", encoded));
        }
    }

    @Test
    void aSubscriptionStartsDuringAnOutageWithTheLastAcceptedVersion() {
        String good = bed.publish(name, "good");
        List<Request> earlier = bed.subscribe(name);
        earlier.forEach(config -> config.awaitLatest(good));
        bed.publish(name, "bad");
        for (Request config : earlier) {
            Await.until(Request.TIMEOUT, "the rejection", () -> config.latest().startsWith("rejected"));
            config.close().result();
        }
        bed.disconnect();

        List<Request> configs = bed.subscribe(name);

        configs.forEach(config -> config.awaitExactly(List.of(good)));
        bed.heal();
        long running = Long.parseLong(good.split(" ", -1)[1]);
        bed.drivers.forEach(driver -> bed.awaitRejection(name + "/entry", driver, running));
        String later = bed.publish(name, "later");
        configs.forEach(config -> config.awaitLatest(later));
    }

    @Test
    void candidatesLeadOneAfterTheOther() {
        List<Request> observers = bed.open("observe", name);
        List<Request> waiting = new ArrayList<>(bed.send("campaign", name, "CLIENT", LONG_TTL.toMillis()));
        List<Long> tokens = new ArrayList<>();
        while (!waiting.isEmpty()) {
            Request leader = Await.value(
                    Request.TIMEOUT,
                    "a leader",
                    () -> waiting.stream().filter(Request::isDone).findAny());
            waiting.remove(leader);
            tokens.add(leader.number());
            observers.forEach(observer -> observer.awaitLatest("leader " + leader.driver()));
            assertThat(waiting).noneMatch(Request::isDone);
            leader.close().result();
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        observers.forEach(observer -> observer.awaitLatest("leader"));
    }

    @Test
    void aWriteWhoseResponseIsLostIsAppliedOnceEvenIfTheTokenChanges() {
        List<Request> puts = bed.putWithoutResponses(name);

        bed.changeUser(name);
        bed.proxies().forEach(FaultProxy::heal);

        for (Request put : puts) {
            long revision = put.number();
            Entry entry = bed.stored(name + "/" + put.driver()).orElseThrow();
            assertThat(entry.version()).as("%s", put).isOne();
            assertThat(entry.modRevision()).as("%s", put).isEqualTo(revision);
        }
    }

    @Test
    void aWriteWhoseResponseIsLostIsNotRepeatedAsAnotherUser() {
        bed.admin
                .access()
                .users()
                .createWithoutPassword(name + "-first", Testbed.USER)
                .join();
        bed.useUser(name + "-first");
        List<Request> puts = bed.putWithoutResponses(name);

        bed.changeUser(name);
        bed.admin.access().users().delete(name + "-first").join();
        bed.proxies().forEach(FaultProxy::heal);

        for (Request put : puts) {
            assertThat(put.error()).as("%s", put).isEqualTo("OUTCOME_UNKNOWN unknown");
            assertThat(bed.stored(name + "/" + put.driver()).orElseThrow().version())
                    .isOne();
        }
    }

    @Test
    void aClientThatIsCutOffReportsItsLossesAndTheOutcomesOfItsWrites() {
        List<Request> leases = bed.open("lease", 8_000);
        List<Request> locks = bed.open("lock", name + "/CLIENT", 8_000);
        List<Request> applied = bed.putWithoutResponses(name);

        bed.disconnect();

        leases.forEach(lease -> lease.awaitExactly(List.of("lost")));
        locks.forEach(lock -> lock.awaitExactly(List.of("lost")));
        List<Request> neverSent = bed.send("put", name + "/never", "value");
        applied.forEach(put -> assertThat(put.error()).as("%s", put).endsWith(" unknown"));
        neverSent.forEach(put -> assertThat(put.error()).as("%s", put).endsWith(" definite"));
        bed.heal();
        for (Request lock : locks) {
            try (HeldLock next =
                    bed.admin.locks().lock(name + "/" + lock.driver()).join()) {
                Request late = lock.driver().send("fenced-put", next.name(), lock.number(), name + "/never", "value");
                assertThat(late.error()).as("%s", late).isEqualTo("LOCK_NOT_HELD definite");
            }
        }
        assertThat(bed.stored(name + "/never")).isEmpty();
    }

    @Test
    void theLeaderIsKilled() {
        Node leader = bed.cluster.leader();
        bed.allowOnly(leader);
        try (Workload workload = new Workload(bed, name, LONG_TTL)) {
            bed.heal();
            leader.kill();
            workload.verify();
        }
    }

    @Test
    void theClientsMemberIsPausedForLongerThanTheirLeasesLast() {
        Duration ttl = Duration.ofSeconds(20);
        Node member = bed.cluster.followers().get(0);
        bed.allowOnly(member);
        try (Workload workload = new Workload(bed, name, ttl)) {
            bed.heal();
            member.pause();
            Await.sleep(ttl);
            workload.verify();
        }
    }

    @Test
    void connectionsAreDroppedSilently() {
        Duration ttl = Duration.ofSeconds(15);
        try (Workload workload = new Workload(bed, name, ttl)) {
            bed.network.dropConnectionsSilently();
            Await.sleep(ttl);
            workload.verify();
        }
    }

    @Test
    void allMembersRestart() {
        try (Workload workload = new Workload(bed, name, LONG_TTL)) {
            bed.cluster.nodes().forEach(Node::kill);
            bed.recoverMembers();
            workload.verify();
        }
    }

    @Test
    void theTokenExpiresAndIsReplacedLater() {
        try (Workload workload = new Workload(bed, name, LONG_TTL)) {
            bed.useTokenFor(Duration.ofSeconds(4));
            Await.until(Request.TIMEOUT, Duration.ofSeconds(1), "the expiry of the token", () -> {
                // A stream keeps the token with which it was opened.
                bed.proxies().forEach(FaultProxy::reset);
                return bed.allAreUnauthenticated();
            });
            workload.publish();
            workload.publish();
            bed.heal();
            workload.verify();
        }
    }

    @Test
    void aReleaseThatFailsIsRepeated() {
        List<Request> locks =
                bed.open("lock", name + "/CLIENT", Duration.ofHours(1).toMillis());
        bed.useTokenFor(Duration.ofMinutes(-1));
        Await.until(Request.TIMEOUT, "the use of the expired token", bed::allAreUnauthenticated);

        locks.forEach(Request::close);
        bed.heal();

        assertThat(bed.open("lock", name + "/CLIENT", LONG_TTL.toMillis()))
                .zipSatisfy(locks, (next, released) -> assertThat(next.number()).isGreaterThan(released.number()));
    }

    @Test
    void subscriptionsContinueWhenALostPermissionIsBack() {
        List<String> versions = new ArrayList<>(List.of(bed.publish(name, "before")));
        List<Request> configs = bed.subscribe(name);
        List<Request> lists = bed.open("instances", name);

        bed.admin.access().users().revoke(Testbed.USER, Testbed.USER).join();
        versions.add(bed.publish(name, "denied"));
        bed.register(name, "late", 1);
        Stream.concat(configs.stream(), lists.stream()).forEach(denied -> denied.awaitStale(true));
        bed.admin.access().users().grant(Testbed.USER, Testbed.USER).join();

        configs.forEach(config -> config.awaitExactly(versions));
        lists.forEach(list -> list.awaitLatest("instances late"));
        Stream.concat(configs.stream(), lists.stream()).forEach(allowed -> allowed.awaitStale(false));
    }

    @Test
    void theHistoryIsCompactedDuringADisconnect() {
        List<Request> watches = bed.open("watch", name + "/", 0);
        List<Request> mirrors = bed.open("mirror", name + "/");
        List<String> versions = new ArrayList<>(List.of(bed.publish(name, "before")));
        List<Request> configs = bed.subscribe(name);
        List<Request> lists = bed.open("instances", name);
        String before = bed.put(name + "/deleted", "value");
        Stream.concat(watches.stream(), mirrors.stream()).forEach(watch -> watch.awaitLatest(before));

        bed.disconnect();
        Stream.of(watches, mirrors, configs, lists).flatMap(List::stream).forEach(cutOff -> cutOff.awaitStale(true));
        bed.admin.kv().delete(name + "/deleted").join();
        versions.addAll(List.of(bed.publish(name, "first"), bed.publish(name, "second")));
        bed.register(name, "late", 1);
        bed.admin
                .kv()
                .compact(bed.admin.kv().put(name + "/added", "value").join().revision())
                .join();
        bed.put(name, "after the compaction");
        bed.cluster.awaitReady(Await.TIMEOUT);
        bed.heal();

        watches.forEach(watch -> watch.awaitExactly(List.of(before, "failed COMPACTED")));
        String snapshot = "snapshot " + name + "/added";
        mirrors.forEach(mirror -> mirror.awaitLatest(snapshot));
        String after = bed.put(name + "/after", "value");
        mirrors.forEach(mirror -> mirror.awaitExactly(List.of("snapshot", before, snapshot, after)));
        configs.forEach(config -> config.awaitExactly(versions));
        lists.forEach(list -> list.awaitLatest("instances late"));
    }

    @Test
    void theClusterIsRestoredFromAnEarlierBackup(@TempDir Path directory) {
        bed.put(name + "/saved", "value");
        String saved = bed.publish(name, "saved");
        // The Java client's locks share a lease, which is therefore in the backup.
        List<Request> savedLocks = bed.open("lock", name + "/saved-CLIENT", LONG_TTL.toMillis());
        bed.admin.maintenance().snapshot(directory.resolve("backup")).join();
        bed.put(name + "/lost", "value");
        long lostVersion = bed.admin
                .config()
                .publish(Draft.of(name + "/entry", "lost"))
                .join()
                .first()
                .version();
        bed.register(name, "lost", 1);
        bed.open("register", name, "CLIENT", 8080, 1, 10_000);
        List<Request> watches = bed.open("watch", name + "/", 0);
        List<Request> mirrors = bed.open("mirror", name + "/");
        List<Request> configs = bed.subscribe(name);
        List<Request> lists = bed.open("instances", name);
        List<Request> leases = bed.open("lease", LONG_TTL.toMillis());
        List<Request> locks = bed.open("lock", name + "/CLIENT", LONG_TTL.toMillis());

        Restores.restoreAll(bed.cluster, bed.cluster.command(directory), directory.resolve("backup"));

        watches.forEach(watch -> watch.awaitExactly(List.of("failed COMPACTED")));
        mirrors.forEach(mirror -> mirror.awaitLatest("snapshot " + name + "/saved"));
        configs.forEach(config -> config.awaitLatest(saved));
        String after = bed.publish(name, "after");
        assertThat(bed.admin.config().get(name + "/entry").join().number()).isGreaterThan(lostVersion);
        configs.forEach(config -> config.awaitLatest(after));
        bed.subscribe(name).forEach(withOldCache -> withOldCache.awaitLatest(after));
        assertThat(bed.admin.kv().serializable().get(name + "/lost").join().entry())
                .isEmpty();
        String put = bed.put(name + "/after", "value");
        mirrors.forEach(mirror -> mirror.awaitLatest(put));
        savedLocks.forEach(lock -> lock.awaitExactly(List.of("lost")));
        lists.forEach(list -> list.awaitLatest(bed.instances()));
        leases.forEach(lease -> lease.awaitExactly(List.of("lost")));
        locks.forEach(lock -> lock.awaitExactly(List.of("lost")));
        assertThat(bed.open("lock", name + "/CLIENT", LONG_TTL.toMillis()))
                .zipSatisfy(locks, (next, lost) -> assertThat(next.number()).isGreaterThan(lost.number()));
    }

    @Test
    void aBlockedListenerDelaysNoOtherAndMissesNothing() {
        List<String> versions = new ArrayList<>(List.of(bed.publish(name, "first")));
        List<Request> slowWatches = bed.open("watch", name + "/", 0);
        List<Request> slowConfigs = bed.open(
                "config", name, "entry", "slow-CLIENT", bed.caches(name).resolve("slow-CLIENT"));
        List<Request> watches = bed.open("watch", name + "/", 0);
        List<Request> configs = bed.subscribe(name);
        slowConfigs.forEach(config -> config.awaitExactly(versions));
        List<Request> slow =
                Stream.concat(slowWatches.stream(), slowConfigs.stream()).toList();
        slow.forEach(listener -> listener.driver().call("stall", listener.id()));

        // This is more than the clients' queues and gRPC's initial flow control windows hold.
        List<String> events = IntStream.range(0, 150)
                .mapToObj(i -> bed.put(name + "/" + i, "x".repeat(16 * 1024)))
                .toList();
        IntStream.range(0, 20).forEach(i -> versions.add(bed.publish(name, "v" + i)));

        watches.forEach(watch -> watch.awaitExactly(events));
        configs.forEach(config -> config.awaitExactly(versions));
        assertThat(slowWatches).allMatch(watch -> watch.events().isEmpty());
        slow.forEach(listener -> listener.driver().call("resume", listener.id()));
        slowWatches.forEach(watch -> watch.awaitExactly(events));
        slowConfigs.forEach(config -> config.awaitExactly(versions));
    }
}
