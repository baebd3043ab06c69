package dev.store.server.service.configuration.publish;

import com.google.protobuf.Message;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ConfigCanaryStep.Action;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.core.records.RecordCommand;
import dev.store.server.service.configuration.publish.OptimisticTxnRunner.Change;
import dev.store.server.service.configuration.publish.OptimisticTxnRunner.Plan;
import dev.store.server.service.configuration.reference.ReferenceCheck;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import dev.store.server.service.configuration.state.ReferenceIndex;
import io.grpc.Context;
import io.grpc.Deadline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds the entries that a write breaks to the field {@code warnings} of its response. It looks at the versions that the planned
 * transaction writes. The check runs beside the write, on a view from before it, so subscribers do not wait for it.
 */
public final class BreakageWarnings<T extends Message> implements Change<T> {
    private static final String UNCHECKED = "the references of the change were not checked: ";

    private final ConfigContext context;
    private final Caller caller;
    private final Change<T> write;

    private final @Nullable Deadline deadline = Context.current().getDeadline();

    /** The check of the latest attempt, which is the one that takes effect. */
    private volatile CompletableFuture<List<String>> warnings = CompletableFuture.completedFuture(List.of());

    public BreakageWarnings(ConfigContext context, Caller caller, Change<T> write) {
        this.context = context;
        this.caller = caller;
        this.write = write;
    }

    @Override
    public CompletableFuture<Plan<T>> plan(long revision) {
        return write.plan(revision).thenCompose(plan -> {
            RecordCommand command = plan.command();
            Map<EntryName, ConfigVersionRecord> versions = command == null ? Map.of() : released(command);
            if (versions.values().stream().noneMatch(BreakageWarnings::mayRefer)
                    && !context.view().references().mayHaveUsers(caller.namespace(), versions.keySet())) {
                warnings = CompletableFuture.completedFuture(List.of());
                return CompletableFuture.completedFuture(plan);
            }
            ReadOptions local = ReadOptions.newBuilder()
                    .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                    .setAtLeastRevision(revision)
                    .build();
            return context.records().reads().open(local).thenApply(view -> {
                warnings = context.pool()
                        .work()
                        .submit(caller, () -> check(versions, view))
                        .whenComplete((found, failure) -> view.close());
                return plan;
            });
        });
    }

    /** The versions that a command gives to subscribers which did not get them before, and the canary versions that it aborts. */
    private Map<EntryName, ConfigVersionRecord> released(RecordCommand command) {
        Map<EntryName, ConfigVersionRecord> versions = new HashMap<>();
        for (TxnOp operation : command.build().getTxn().getThenList()) {
            if (ApprovalCheck.putsVersion(operation)) {
                ConfigVersionRecord version = ApprovalCheck.version(operation.getPut());
                if (version.getCanaryStepsCount() == 0
                        || endsWith(version, Action.ACTION_PROMOTED)
                        || endsWith(version, Action.ACTION_ABORTED)) {
                    versions.put(
                            EntryName.of(caller.namespace(), operation.getPut().getKey()), version);
                }
            }
        }
        return versions;
    }

    private List<String> check(Map<EntryName, ConfigVersionRecord> versions, KeyspaceView view) {
        Map<EntryName, ConfigEntry> proposed = new HashMap<>();
        versions.forEach((name, version) -> proposed.put(
                name, endsWith(version, Action.ACTION_ABORTED) ? stable(name, view) : entry(name, version)));
        ReferenceCheck check = context.references().check(caller, view);
        boolean own = versions.values().stream()
                .allMatch(version -> version.getCause() == ConfigCause.CONFIG_CAUSE_PUBLISH
                        && !endsWith(version, Action.ACTION_ABORTED));
        return (own ? check.ofOwnDrafts() : check).warnings(proposed);
    }

    private static boolean endsWith(ConfigVersionRecord version, Action action) {
        int steps = version.getCanaryStepsCount();
        return steps > 0 && version.getCanarySteps(steps - 1).getAction() == action;
    }

    /** The version to which an abort returns the selected instances. */
    private ConfigEntry stable(EntryName name, KeyspaceView view) {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        return stored.find(name)
                .filter(head -> !head.getDeleted() && head.getNewestVersion() != 0)
                .map(head -> context.secrets().open(stored, name, stored.version(name, head.getNewestVersion())))
                .orElseGet(() -> ConfigEntry.newBuilder().setDeleted(true).build());
    }

    private static boolean mayRefer(ConfigVersionRecord version) {
        return !version.getSealedContent().isEmpty() || ReferenceIndex.mayRefer(version.getContent());
    }

    private ConfigEntry entry(EntryName name, ConfigVersionRecord version) {
        boolean secret = !version.getSealedContent().isEmpty();
        return ConfigEntry.newBuilder()
                .setType(version.getType())
                .setTextType(version.getTextType())
                .setContent(secret ? context.secrets().open(name, version.getSealedContent()) : version.getContent())
                .setSecret(secret)
                .setDeleted(version.getCause() == ConfigCause.CONFIG_CAUSE_DELETE)
                .build();
    }

    @Override
    public T response(CommandResult result) {
        return write.response(result);
    }

    /** Completes a response. A slow check must not make a write that has succeeded time out. */
    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    public CompletableFuture<T> addTo(T response) {
        CompletableFuture<List<String>> found = warnings.exceptionally(failure -> List.of(
                UNCHECKED + GrpcErrors.fromGrpc(GrpcErrors.unwrap(failure)).getMessage()));
        if (deadline != null) {
            found = found.completeOnTimeout(
                    List.of(UNCHECKED + "it took too long; run \"store doctor\""),
                    deadline.timeRemaining(TimeUnit.MILLISECONDS) / 2,
                    TimeUnit.MILLISECONDS);
        }
        return found.thenApply(texts -> {
            Message.Builder result = response.toBuilder();
            texts.forEach(text ->
                    result.addRepeatedField(result.getDescriptorForType().findFieldByName("warnings"), text));
            return (T) result.build();
        });
    }
}
