package dev.store.server.regions.services;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Instance;
import dev.store.raft.v1.InstanceRecord;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.kernel.records.RecordCommand;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects writes to the copies of services into transactions of a bounded size. One thread uses it, and it blocks. */
final class CopyBatch {

    private static final int MAX_WRITES = 500;
    private static final int MAX_BYTES = 512 << 10;

    private final String region;
    private final Supplier<RecordCommand> commands;
    private final Consumer<RecordCommand> commit;

    /** Whether each service that the transaction changes still exists after it. */
    private final Map<String, Boolean> services = new LinkedHashMap<>();

    private @Nullable RecordCommand command;
    private int writes;
    private int bytes;

    CopyBatch(String region, Supplier<RecordCommand> commands, Consumer<RecordCommand> commit) {
        this.region = region;
        this.commands = commands;
        this.commit = commit;
    }

    void put(Instance copy) {
        InstanceRecord value = InstanceRecord.newBuilder()
                .setInstance(copy)
                .setFromInterface(Instances.COPIED)
                .build();
        write(copy.getService(), 2 * value.getSerializedSize()).put(key(InstanceKey.of(copy)), value);
    }

    void remove(InstanceKey instance) {
        write(instance.service(), key(instance).size()).delete(key(instance));
    }

    void create(String service) {
        write(service, 0);
    }

    void delete(ServiceSnapshot copy) {
        copy.instances().forEach(live -> remove(live.key()));
        write(copy.name(), 0);
        services.put(copy.name(), false);
    }

    private ByteString key(InstanceKey instance) {
        return new InstanceKey(RegionNames.copy(instance.service(), region), instance.node(), instance.id())
                .instanceRecord();
    }

    private RecordCommand write(String service, int size) {
        if (writes == MAX_WRITES || bytes > MAX_BYTES) {
            flush();
        }
        writes++;
        bytes += size;
        services.put(service, true);
        command = command == null ? commands.get() : command;
        return command;
    }

    /** The record of a service is rewritten, so that it has the revision of a removal. */
    void flush() {
        RecordCommand full = command;
        if (full == null) {
            return;
        }
        services.forEach((service, exists) -> {
            ByteString key = InstanceKey.serviceRecord(RegionNames.copy(service, region));
            var _ = exists ? full.put(key, ServiceRecord.getDefaultInstance()) : full.delete(key);
        });
        services.clear();
        command = null;
        writes = 0;
        bytes = 0;
        commit.accept(full);
    }
}
