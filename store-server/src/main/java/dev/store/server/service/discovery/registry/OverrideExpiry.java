package dev.store.server.service.discovery.registry;

import dev.store.raft.Caller;
import dev.store.raft.v1.Command;
import dev.store.server.core.records.RecordCommand;
import dev.store.server.service.discovery.request.InstanceKey;
import dev.store.server.service.discovery.view.ServiceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Deletes an operator's settings once their instance has been gone for a day. The leader runs it periodically. */
public final class OverrideExpiry {
    static final Duration RETENTION = Duration.ofHours(24);
    private static final int MAX_PER_RUN = 1_000;
    private static final Caller JOB = Caller.job("instances");

    private OverrideExpiry() {}

    /** The commands that are due. Each does nothing if its instance has returned meanwhile. */
    public static List<Command> due(ServiceView view, long nowMs) {
        List<Command> commands = new ArrayList<>();
        view.overrides().all().forEach((key, row) -> {
            InstanceKey instance = key.instance();
            if (commands.size() < MAX_PER_RUN
                    && nowMs - row.modifiedAtMs() > RETENTION.toMillis()
                    && view.find(key.namespace(), instance) == null) {
                commands.add(RecordCommand.by(JOB.in(key.namespace()))
                        .whenMissing(instance.instanceRecord())
                        .whenModifiedAt(instance.overrideRecord(), row.revision())
                        .delete(instance.overrideRecord())
                        .build());
            }
        });
        return commands;
    }
}
