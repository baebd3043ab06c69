package dev.store.server.model;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigClient;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.configuration.Harm;
import dev.store.api.configuration.Identity;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.server.testing.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks random sequences of publications, rollbacks, deletions and canary releases against {@link EntryModel}. The
 * subscribers have unreliable connections and failing listeners.
 */
final class ConfigurationModel implements Model {
    private static final int STEPS = 200;
    private static final List<String> INSTANCES = List.of("i-0", "i-1", "i-2");

    /** A subscribing instance, with the versions that it has received. */
    private static final class Subscriber implements ConfigListener {
        private final String instance;
        private final Map<String, EntryModel> models;
        private final Map<String, List<Long>> received = new ConcurrentHashMap<>();
        private final Map<String, ConfigVersion> seen = new ConcurrentHashMap<>();
        private final Random failures;

        /**
         * The version from which each entry must be complete. A subscriber resumes from the versions that it has, so an
         * entry that it lacked at an interruption starts with the next version that it receives.
         */
        private final Map<String, Long> completeFrom = new ConcurrentHashMap<>();

        Subscriber(String instance, Map<String, EntryModel> models, long seed) {
            this.instance = instance;
            this.models = models;
            this.failures = new Random(seed + instance.hashCode());
        }

        @Override
        public void onInterrupted(StoreException cause) {
            for (String name : models.keySet()) {
                ConfigVersion last = seen.get(name);
                if (last == null || last.number() == 0) {
                    completeFrom.put(name, Long.MAX_VALUE);
                }
            }
        }

        @Override
        public void onChange(ConfigChange change) {
            completeFrom.replace(
                    change.name().name(), Long.MAX_VALUE, change.version().number());
            received.computeIfAbsent(change.name().name(), name -> new CopyOnWriteArrayList<>())
                    .add(change.version().number());
            seen.put(change.name().name(), change.version());
            if (failures.nextInt(10) == 0) {
                throw new AssertionError("a part of " + instance + " has a bug");
            }
        }

        boolean isUpToDate() {
            return models.entrySet().stream().allMatch(entry -> hasNewest(entry.getKey(), entry.getValue()));
        }

        /** Texts repeat, so a subscriber that is behind can already have the right one. */
        private boolean hasNewest(String name, EntryModel model) {
            List<Long> required = requiredVersions(name, model);
            List<Long> numbers = received.getOrDefault(name, List.of());
            return (required.isEmpty() || numbers.contains(required.get(required.size() - 1)))
                    && Objects.equals(model.seenBy(instance), text(seen.get(name)));
        }

        private List<Long> requiredVersions(String name, EntryModel model) {
            long first = completeFrom.getOrDefault(name, 0L);
            return model.activeVersions().stream()
                    .filter(number -> number >= first)
                    .toList();
        }

        private static @Nullable String text(@Nullable ConfigVersion version) {
            return version == null || version.deleted() ? null : version.text();
        }

        /**
         * Checks that it received only versions that targeted it, in order and without duplicates, including every
         * version that was ever the newest.
         */
        void check() {
            models.forEach((name, model) -> {
                List<Long> numbers = received.getOrDefault(name, List.of());
                List<Long> meant = model.targetVersions(instance);
                int at = 0;
                for (long number : numbers) {
                    int found = meant.subList(at, meant.size()).indexOf(number);
                    Model.expect(
                            found >= 0,
                            "%s received %s of %s, but its targets were %s",
                            instance,
                            numbers,
                            name,
                            meant);
                    at += found + 1;
                }
                Model.expect(
                        numbers.containsAll(requiredVersions(name, model)),
                        "%s received %s of %s, but the active versions were %s",
                        instance,
                        numbers,
                        name,
                        model.activeVersions());
            });
        }
    }

    @Override
    public void play(ModelEnvironment environment, long seed) {
        String group = "configuration" + seed;
        Random random = new Random(seed);
        Map<String, EntryModel> models = new TreeMap<>();
        for (String name : List.of("a", "b", "c")) {
            models.put(name, new EntryModel(INSTANCES));
        }
        List<String> names = List.copyOf(models.keySet());
        List<Subscriber> followers = INSTANCES.stream()
                .map(instance -> new Subscriber(instance, models, seed))
                .toList();
        StoreClient application = environment.shaken();
        List<ConfigSubscriber> open = new ArrayList<>();
        try {
            for (Subscriber follower : followers) {
                open.add(application
                        .config()
                        .follow()
                        .group(group)
                        .as(Identity.of(follower.instance))
                        .start(follower));
            }
            open.forEach(subscriber -> subscriber.begun().join());
            for (int i = 0; i < STEPS; i++) {
                if (random.nextInt(30) == 0) {
                    environment.drop();
                }
                environment.perhapsRestart(random, STEPS);
                String name = names.get(random.nextInt(names.size()));
                EntryModel model = Objects.requireNonNull(models.get(name));
                ConfigClient operator = environment.steady().config();
                step(operator, group + "/" + name, model, random);
                read(operator, group + "/" + name, model, random);
            }
            for (Subscriber follower : followers) {
                TestCluster.await(follower.instance + " has its target version", follower::isUpToDate);
                follower.check();
            }
        } finally {
            open.forEach(ConfigSubscriber::close);
        }
    }

    private static void step(ConfigClient config, String entry, EntryModel model, Random random) {
        String text = "text " + random.nextInt(4);
        switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> {
                Long expected = random.nextInt(3) == 0 ? (Long) Math.max(0, model.last() - random.nextInt(3)) : null;
                Draft draft = Draft.of(entry, text);
                same(
                        model.refusal(expected),
                        () -> config.publish(expected == null ? draft : draft.expect(expected))
                                .thenApply(done -> done.first().version()),
                        () -> model.publish(text));
            }
            case 4 -> {
                // A hundred versions are kept.
                long to = model.last() - random.nextInt(50);
                String old = model.text(to);
                if (old != null) {
                    same(
                            model.rollbackRefusal(to),
                            () -> config.rollback(entry, to, "")
                                    .thenApply(done -> done.first().version()),
                            () -> model.publish(old));
                }
            }
            case 5 -> {
                boolean nothing = model.newest() == 0 && !model.isGray();
                same(
                        nothing ? ErrorCode.CONFIG_NOT_FOUND : model.refusal(null),
                        () -> config.delete(entry)
                                .thenApply(done -> done.first().version()),
                        () -> model.publish(null));
            }
            case 6, 7 -> {
                String chosen = INSTANCES.get(random.nextInt(INSTANCES.size()));
                same(
                        null,
                        () -> config.startGray(Draft.of(entry, text), GrayRule.instances(chosen)),
                        () -> model.startGray(text, chosen));
            }
            default -> {
                boolean promoted = random.nextBoolean();
                // A failing listener may have rejected the version by now.
                ConfigClient insisting = config.allowing(Harm.REJECTED_VERSION);
                same(
                        model.isGray() ? null : ErrorCode.GRAY_NOT_FOUND,
                        () -> promoted ? insisting.promoteGray(entry) : config.abortGray(entry),
                        () -> model.finishCanary(promoted));
            }
        }
    }

    /** Runs a write, which must be rejected or return a version exactly as the model predicts. */
    private static void same(
            @Nullable ErrorCode refusal, Supplier<CompletableFuture<Long>> change, Supplier<Long> model) {
        Object is = outcome(change.get());
        Object meant = refusal == null ? model.get() : refusal;
        Model.expect(is.equals(meant), "a write returns %s instead of %s", is, meant);
    }

    private static Object outcome(CompletableFuture<?> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            return GrpcErrors.fromGrpc(e).code();
        }
    }

    private static void read(ConfigClient config, String entry, EntryModel model, Random random) {
        String instance = INSTANCES.get(random.nextInt(INSTANCES.size()));
        String text = model.seenBy(instance);
        Object meant = text == null ? ErrorCode.CONFIG_NOT_FOUND : text;
        Object seen = outcome(config.seenBy(entry, Identity.of(instance)).thenApply(ConfigVersion::text));
        Model.expect(seen.equals(meant), "%s sees \"%s\" of %s instead of \"%s\"", instance, seen, entry, meant);
        // The default diff is against the previously active version. Aborted versions are skipped.
        List<Long> inForce = model.activeVersions();
        Object diff = outcome(config.diff(entry, 0, 0));
        Model.expect(
                inForce.isEmpty() == (diff instanceof ErrorCode),
                "the difference of %s is %s, after %s",
                entry,
                diff,
                inForce);
        if (inForce.size() > 1 && !(diff instanceof ErrorCode)) {
            String from = "version " + inForce.get(inForce.size() - 2);
            Model.expect(diff.toString().isEmpty() || diff.toString().contains(from), "%s is not from %s", diff, from);
        }
    }
}
