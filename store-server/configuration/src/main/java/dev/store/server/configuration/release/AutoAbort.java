package dev.store.server.configuration.release;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigGray;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigGrayRecordOrBuilder;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the rejections of a canary version, and aborts a release that asks for it once there are enough.
 *
 * <p>The member that receives a rejection adds the instance to the record of the release, or aborts the release if that
 * instance completes the count. The count is thus replicated state, which outlasts connections, members and leaders. The
 * member retries until its write is committed. Each write is conditional on the canary version, so a late rejection never
 * affects the next version. Thread-safe.
 */
public final class AutoAbort {
    private static final Logger LOG = LoggerFactory.getLogger(AutoAbort.class);
    private static final Caller JOB = Caller.job("canary");
    private static final Executor AFTER_PAUSE = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.@-]++/");
    private static final int MAX_LISTED = 10;

    /** Follows the name of an instance in place of its error. */
    public static final String WITHHELD = "; its error could quote a secret and is not kept";

    private record Release(EntryName name, long version) {}

    private final ConfigContext context;

    private volatile boolean stopped;

    /** Guarded by this. Each job has exactly one step in flight or scheduled. */
    private final Map<Release, Job> jobs = new HashMap<>();

    public AutoAbort(ConfigContext context) {
        this.context = context;
    }

    /**
     * Records a rejection if it concerns a canary release that selects the instance. It counts towards an abort only if the release
     * accepts its principal.
     *
     * @param who the id of the instance, or its address if it has none
     */
    public void rejected(
            EntryName name, long version, CanaryCandidate instance, String principal, String who, String failure) {
        Release release = new Release(name, version);
        EntryState state = active(release);
        EntryVersion selected = state == null ? null : state.versionFor(instance);
        if (state == null
                || selected == null
                || state.release() != 0
                || selected.number() != version
                || record(state).getRejectedByList().contains(who)) {
            return;
        }
        boolean counts = counts(record(state), principal);
        if (!counts && !record(state).getUncountedRejection().isEmpty()) {
            return;
        }
        Job created = new Job(release);
        Job job;
        synchronized (this) {
            job = jobs.computeIfAbsent(release, key -> created);
            if (!counts) {
                job.uncounted = who + " (as " + principal + ", which --rejections-from does not name)";
            } else if (job.instances.size() < Limits.CONFIG_AUTO_ABORT_INSTANCES) {
                job.firstFailure = job.instances.isEmpty() ? who + ": " + failure : job.firstFailure;
                job.instances.add(who);
            }
        }
        if (job.equals(created)) {
            job.run();
        }
    }

    private static boolean counts(ConfigGrayRecord record, String principal) {
        return record.getRejectionsFromCount() == 0
                || record.getRejectionsFromList().contains(principal);
    }

    /** A subscriber chooses its own instance id, so only a list of principals keeps other readers from aborting a release. */
    private static boolean lacksPrincipals(ConfigContext context, ConfigGrayRecordOrBuilder record) {
        return record.getAutoAbort() > 0
                && record.getRejectionsFromCount() == 0
                && context.authorizer().table().mode() == AccessMode.ACCESS_MODE_ENFORCE;
    }

    /** Refuses a release that every reader could abort although access control is enforced. */
    static void requirePrincipals(ConfigContext context, ConfigGrayRecordOrBuilder record) {
        if (lacksPrincipals(context, record)) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "with an automatic abort, every reader of the entry could abort the release under a borrowed instance id;"
                            + " name the application's user or token:NAME with --rejections-from");
        }
    }

    /** Refuses a principal that cannot subscribe, because the release would then never abort. A provider's roles are not known here. */
    static void requireReaders(ConfigContext context, EntryName name, List<String> principals) {
        AccessTable table = context.authorizer().table();
        for (String principal : principals) {
            if (!principal.startsWith(AccessTable.PROVIDER_PREFIX)
                    && !table.effectivePermissions(principal).allows(ConfigPermissions.readPermission(name))) {
                throw ConfigRequests.invalid(
                        "rejections_from",
                        principal,
                        "a user or token:NAME that may read the entry, as the application's `store whoami` shows it");
            }
        }
    }

    private boolean aborts(ConfigGrayRecord record) {
        return record.getAutoAbort() > 0 && !lacksPrincipals(context, record);
    }

    /** Lists the releases that were started without principals before access control was enforced, for {@code store doctor}. */
    public static Stream<String> problems(ConfigContext context, Caller caller) {
        PermissionSet permissions = context.authorizer().permissions(caller);
        return context.view()
                .canaries()
                .filter(state -> state.canaryRecord() != null && lacksPrincipals(context, record(state)))
                .map(EntryState::name)
                .filter(name -> permissions.allows(ConfigPermissions.readPermission(name)))
                .limit(MAX_LISTED)
                .map(name -> "the canary release of " + name + " (namespace " + name.namespace()
                        + ") does not abort by itself; start it again with --rejections-from");
    }

    /** Ends the retries. */
    public void stop() {
        stopped = true;
    }

    /** The state of the entry if this release is active and needs more rejections. One is enough to stop a promotion. */
    private @Nullable EntryState active(Release release) {
        EntryState state = context.view().entry(release.name);
        ConfigGrayRecord record = state == null ? null : state.canaryRecord();
        return record != null
                        && record.getVersion() == release.version
                        && (aborts(record) || record.getRejectedByCount() == 0)
                ? state
                : null;
    }

    private static ConfigGrayRecord record(EntryState state) {
        return Objects.requireNonNull(state.canaryRecord());
    }

    /** Writes the rejections of one release that this member has received. */
    private final class Job {
        private final Release release;
        private final Caller caller;

        /** The first rejection that counts for an abort, with its error. Written under the lock of the enclosing instance. */
        private volatile String firstFailure = "";

        /** An instance whose principal the release does not name; empty if there is none. Written under the same lock. */
        private volatile String uncounted = "";

        /** Guarded by the enclosing instance. */
        private final Set<String> instances = new LinkedHashSet<>();

        /** Set once the job has decided to abort. */
        private volatile @Nullable ConfigGray aborting;

        private volatile boolean warned;

        /** With it, a retry learns whether an abort with an unknown outcome took effect, and can still audit it. */
        private final OperationId operation = OperationId.newBuilder()
                .setClientId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .setSequence(1)
                .build();

        Job(Release release) {
            this.release = release;
            this.caller = JOB.in(release.name.namespace());
        }

        void run() {
            if (stopped) {
                return;
            }
            var _ = context.records()
                    .fresh(ReadOptions.getDefaultInstance())
                    .thenCompose(revision -> step())
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            retry(GrpcErrors.unwrap(failure));
                        } else if (!done) {
                            run();
                        }
                    });
        }

        private void retry(Throwable failure) {
            ErrorCode code = GrpcErrors.fromGrpc(failure).code();
            if (code == ErrorCode.GRAY_NOT_FOUND || code == ErrorCode.VERSION_CONFLICT) {
                // Another member or a user has ended or replaced the release.
                finish();
                return;
            }
            if (!warned) {
                warned = true;
                LOG.warn(
                        "Cannot record a rejection of {} version {} yet: {}; retrying",
                        release.name,
                        release.version,
                        code);
            }
            AFTER_PAUSE.execute(this::run);
        }

        /** Completes with whether the job is finished. */
        private CompletableFuture<Boolean> step() {
            ConfigGray decided = aborting;
            if (decided != null) {
                return abort(decided);
            }
            EntryState state = active(release);
            if (state == null) {
                finish();
                return CompletableFuture.completedFuture(true);
            }
            ConfigGrayRecord record = record(state);
            Set<String> all = new LinkedHashSet<>(record.getRejectedByList());
            synchronized (AutoAbort.this) {
                if (!all.addAll(instances)
                        && (uncounted.isEmpty()
                                || !record.getUncountedRejection().isEmpty())) {
                    finish();
                    return CompletableFuture.completedFuture(true);
                }
            }
            if (aborts(record) && all.size() >= record.getAutoAbort()) {
                decided = state.canaryRelease().orElseThrow().toBuilder()
                        .clearRejectedBy()
                        .addAllRejectedBy(all)
                        .build();
                aborting = decided;
                return abort(decided);
            }
            // Like every change of a canary release, this rewrites the entry record, so that concurrent changes
            // conflict.
            RecordCommand command = RecordCommand.by(caller);
            command.whenModifiedAt(release.name.key(RecordKind.CONFIG), state.modRevision());
            command.put(release.name.key(RecordKind.CONFIG), state.record());
            command.put(
                    release.name.key(RecordKind.CONFIG_GRAY),
                    record.toBuilder()
                            .clearRejectedBy()
                            .addAllRejectedBy(all)
                            .setUncountedRejection(uncounted.isEmpty() ? record.getUncountedRejection() : uncounted)
                            .build());
            return context.records().commit(command.build()).thenApply(result -> false);
        }

        private CompletableFuture<Boolean> abort(ConfigGray canary) {
            Caller once = caller.with(operation);
            ChangeSet abort = ChangeSet.agreed(
                    List.of(new Edit.EndCanary(release.name, false, release.version)),
                    "",
                    ConfigRequests.sanitize(reason(canary)));
            return context.txnRunner()
                    .run(once, new ChangeSetWrite(context, once, abort, Clearance.NONE))
                    .thenApply(response -> {
                        LOG.info(
                                "Aborted the canary release of {} version {} in namespace {}, because subscribers rejected it",
                                release.name,
                                release.version,
                                release.name.namespace());
                        context.authorizer()
                                .recordAdminAction(
                                        caller,
                                        ConfigGrpc.getAbortGrayMethod().getFullMethodName(),
                                        canary,
                                        response.header().getRevision());
                        finish();
                        return true;
                    });
        }

        private String reason(ConfigGray canary) {
            String count = canary.getRejectedByCount() == 1 ? "" : canary.getRejectedByCount() + " instances, such as ";
            EntryState state = active(release);
            return "rejected by " + count
                    + (state == null || mayHoldSecret(state) ? canary.getRejectedBy(0) + WITHHELD : firstFailure);
        }

        private void finish() {
            synchronized (AutoAbort.this) {
                jobs.remove(release, this);
            }
        }
    }

    /** An error message often quotes a value, and a placeholder can bring in the value of a secret entry. */
    public static boolean mayHoldSecret(EntryState state) {
        EntryVersion canary = state.canary();
        return canary == null
                || !canary.cached()
                || canary.entry().getSecret()
                || PLACEHOLDER
                        .matcher(canary.entry().getContent().toStringUtf8())
                        .find();
    }
}
