package dev.store.server.configuration.delivery;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigChangeKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.content.reference.EntryResolver.Use;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.ReadFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns the states of one revision into the changes for a resolving subscriber. The stream's pump calls all methods.
 * Between {@link #load} and the completion of its future, a thread of the work pool owns the steps and the filter.
 *
 * <p>No change of a used entry is missed: {@link #finish} first registers the subscriber for the entries that a resolution
 * has used, and then compares their versions with the view. A change is thus either queued or seen in that comparison.
 */
final class ResolvedChanges {
    /**
     * An entry that may have to be sent.
     *
     * @param target null if the entry does not exist for the subscriber
     * @param known the version that the subscriber has; null if none
     */
    private record Step(
            EntryName name,
            @Nullable EntryVersion target,
            @Nullable Long known,
            ConfigChangeKind kind,
            boolean literal) {}

    /**
     * The result of a step.
     *
     * @param resolution null for a literal entry, or if the target version is no longer retained
     * @param change null if there is nothing to send
     */
    private record Outcome(Step step, @Nullable Resolution resolution, ChangeEncoder.@Nullable Encoded change) {}

    /** The results for about one message, and the permissions at the start of their resolution. */
    static final class Part {
        private final List<Outcome> outcomes = new ArrayList<>();
        private final AccessTable permissions;

        private Part(AccessTable permissions) {
            this.permissions = permissions;
        }
    }

    private final SubscriberContext context;
    private final Caller caller;
    private final ReadFilter filter;
    private final ConfigSubscriberState subscriber;
    private final UsedEntries used;
    private final boolean acceptsGzip;
    private final ArrayDeque<Step> steps = new ArrayDeque<>(1);

    ResolvedChanges(
            SubscriberContext context,
            Caller caller,
            ReadFilter filter,
            ConfigSubscriberState subscriber,
            boolean acceptsGzip) {
        this.context = context;
        this.caller = caller;
        this.filter = filter;
        this.subscriber = subscriber;
        this.used = Objects.requireNonNull(subscriber.used());
        this.acceptsGzip = acceptsGzip;
    }

    /**
     * Queues an entry, unless the subscriber is known to have its current resolution.
     *
     * @param plan the plan for a subscriber that does not resolve; its old versions are left out
     * @param target null if the entry does not exist for the subscriber
     */
    void add(EntryState state, DeliveryPlan plan, @Nullable EntryVersion target) {
        EntryName name = state.name();
        boolean literal = target == null || context.resolutions().isLiteral(target);
        if (plan.nothing() && (literal || used.isCurrent(name, this::targetNumber))) {
            return;
        }
        ConfigChangeKind kind = Objects.requireNonNullElse(plan.kind(), ConfigChangeKind.CONFIG_CHANGE_KIND_NEXT);
        steps.add(new Step(name, target, subscriber.knownVersion(name), kind, literal));
        subscriber.sent(name, plan.nothing() && target != null ? target.number() : plan.number());
    }

    private long targetNumber(EntryName name) {
        return subscriber.targetNumber(context.view(), name);
    }

    boolean isEmpty() {
        return steps.isEmpty();
    }

    /** Whether the queued entries can be sent without the keyspace. */
    boolean isLiteral() {
        return steps.stream().allMatch(Step::literal);
    }

    /** Takes the next entries, if they are {@linkplain #isLiteral literal}. */
    Part takeLiteral() {
        return take(null);
    }

    /** Resolves the next entries on the work pool. */
    CompletableFuture<Part> load(long revision) {
        return context.readForStream(caller, revision, stored -> take(resolver(stored)));
    }

    private ResolvingReader resolver(ConfigKeyspaceReader stored) {
        return new ResolvingReader(
                stored,
                context.secrets(),
                context.resolutions(),
                subscriber.instance(),
                this::require,
                (name, version) -> context.secrets().audit(caller, SubscriberContext.SUBSCRIBE, name, version));
    }

    /** The filter counts and audits a denial, because the error does not close the stream. */
    private void require(RequiredPermission permission) {
        if (!filter.allows(permission)) {
            context.authorizer().require(caller, SubscriberContext.SUBSCRIBE, permission);
        }
    }

    private Part take(@Nullable ResolvingReader resolver) {
        Part part = new Part(context.authorizer().table());
        long bytes = 0;
        while (bytes < ConfigDelivery.MESSAGE_BYTES && !steps.isEmpty()) {
            Step step = steps.remove();
            Outcome outcome = step.literal() ? literal(step) : resolve(step, Objects.requireNonNull(resolver));
            part.outcomes.add(outcome);
            if (outcome.change() != null) {
                bytes += outcome.change().plainBytes();
            } else if (outcome.resolution() != null) {
                bytes += outcome.resolution().entry().getSizeBytes();
            }
        }
        return part;
    }

    private Outcome literal(Step step) {
        ConfigEntry entry = step.target() == null
                ? ConfigDelivery.absent(step.name())
                : step.target().entry();
        return new Outcome(step, null, encode(entry, step));
    }

    private ChangeEncoder.Encoded encode(ConfigEntry entry, Step step) {
        return context.encoder().encode(entry, step.kind(), subscriber.withJson(), acceptsGzip);
    }

    private Outcome resolve(Step step, ResolvingReader resolver) {
        EntryVersion target = Objects.requireNonNull(step.target());
        Resolution resolution = context.resolutions().resolve(resolver, step.name(), target);
        if (resolution == null || isKnown(step, resolution)) {
            return new Outcome(step, resolution, null);
        }
        if (target.entry().getSecret()) {
            resolver.audit(step.name(), target.number());
        }
        resolver.audit(resolution);
        return new Outcome(step, resolution, encode(resolution, step));
    }

    private ChangeEncoder.Encoded encode(Resolution resolution, Step step) {
        return resolution.error() == null
                ? encode(resolution.entry(), step)
                : ChangeEncoder.unresolved(resolution.entry(), step.kind(), resolution.error());
    }

    private boolean isKnown(Step step, Resolution resolution) {
        return Objects.equals(step.known(), resolution.entry().getVersion())
                && used.id(step.name()).equals(resolution.id())
                && (resolution.error() == null || used.hasReported(step.name(), resolution));
    }

    /** Records the results, and passes on the changes to send. */
    void finish(Part part, Consumer<ChangeEncoder.Encoded> ready) {
        for (Outcome outcome : part.outcomes) {
            Step step = outcome.step();
            Resolution resolution = outcome.resolution();
            ChangeEncoder.Encoded change = outcome.change();
            if (resolution == null) {
                withoutResolution(step);
            } else {
                if (!used.hasRoom(step.name(), resolution)) {
                    resolution = Resolution.failed(resolution.entry(), List.of(), tooManyUses());
                    change = isKnown(step, resolution) ? null : encode(resolution, step);
                }
                record(step, resolution, part.permissions);
            }
            if (change != null) {
                ready.accept(change);
            }
        }
    }

    private void withoutResolution(Step step) {
        if (used.hasInheritedOther(step.name(), "")) {
            subscriber.markHoldsSecret();
        }
        used.remove(step.name(), this::index);
        if (!step.literal()) {
            // Retention has already deleted the version, so restart from the current state.
            subscriber.markLagged();
        }
    }

    private static StoreException tooManyUses() {
        return new StoreException(
                ErrorCode.PLACEHOLDER_UNRESOLVED,
                "references of this subscription to other entries: more than " + Limits.CONFIG_SUBSCRIPTION_USES
                        + " (expected: fewer; split the subscription)");
    }

    private void record(Step step, Resolution resolution, AccessTable permissions) {
        String before = used.id(step.name());
        if (resolution.uses().stream().anyMatch(Use::secret) || used.hasInheritedOther(step.name(), resolution.id())) {
            subscriber.markHoldsSecret();
        }
        used.resolved(step.name(), resolution, this::index);
        if (resolution.denied()) {
            subscriber.deniedUnder(permissions);
        }
        if (resolution.uses().stream().anyMatch(use -> use.version() != targetNumber(use.name()))) {
            subscriber.markLagged();
        }
        // A failure says nothing about a version if the previous one failed too, or if the subscriber never had access.
        if (resolution.error() != null
                && !ResolutionIds.isFailed(before)
                && (step.known() != null || !resolution.denied())) {
            reject(step, resolution, before);
        }
    }

    private void reject(Step step, Resolution failed, String before) {
        Map<EntryName, Long> tried = failed.uses().stream().collect(Collectors.toMap(Use::name, Use::version));
        Map<EntryName, Long> changed =
                UsedEntries.with(tried, step.name(), failed.entry().getVersion());
        changed.entrySet()
                .removeAll(UsedEntries.with(
                                ResolutionIds.versions(before, tried.keySet()),
                                step.name(),
                                Objects.requireNonNullElse(step.known(), 0L))
                        .entrySet());
        context.subscriptions().rejected(subscriber, changed, UsedEntries.note(failed));
    }

    private void index(EntryName name, boolean uses) {
        context.subscriptions().use(subscriber, name, uses);
    }
}
