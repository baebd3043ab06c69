package dev.store.server.configuration.content.reference;

import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ReferringNode.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.configuration.content.secret.KeyManager;
import dev.store.server.configuration.content.secret.KeyringView;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.ReferenceIndex;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.testing.OneNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which entries must stay unchanged for a checked write to succeed. */
class ReferenceGuardTest extends OneNode {
    private static EntryName entry(String name) {
        return new EntryName("default", "g", name);
    }

    @Test
    void aWriteDependsOnTheTargetsOfItsVersionsAndNotOnTheirUsers() {
        publish(node(), text("g/deep", "1"));
        publish(node(), text("g/target", "${g/deep}"));
        publish(node(), text("g/former", "1"));
        publish(node(), text("g/changed", "${g/former}"));
        publish(node(), text("g/user", "${g/changed} ${g/former}"));
        ConfigEntry next = ConfigEntry.newBuilder()
                .setContent(ByteString.copyFromUtf8("${g/target} ${g/missing}"))
                .build();
        ServerContext context = node().server().context();
        Secrets secrets = new Secrets(new KeyManager(context, new KeyringView()), context.authorizer());
        RecordCommand command = RecordCommand.by(Caller.job("test"));

        try (KeyspaceView view =
                context.reads().open(ReadOptions.getDefaultInstance()).join()) {
            ReferenceCheck check = new References(
                            index(view, entry("user")), context.records(), secrets, context.authorizer())
                    .check(Caller.job("test"), view);
            assertThat(check.report(Map.of(entry("changed"), next)).broken())
                    .extracting(BrokenReference::entry)
                    .containsExactly(entry("changed"), entry("user"));
            check.guard(command);
        }

        assertThat(command.build().getTxn().getComparesList())
                .extracting(compare -> EntryName.of("default", compare.getKeys().getKey()))
                .containsExactly(entry("deep"), entry("missing"), entry("target"));
    }

    /** An index that has one entry, in its first version. */
    private static ReferenceIndex index(KeyspaceView view, EntryName name) {
        ConfigView config = new ConfigView(new ConfigView.Listener() {
            @Override
            public void changed(long revision, List<EntryState> states) {}

            @Override
            public void reloaded(long revision) {}
        });
        ConfigKeyspaceReader reader = new ConfigKeyspaceReader(view);
        ByteString head = name.key(RecordKind.CONFIG);
        ByteString version = name.versionKey(1);
        config.load(
                name.namespace(),
                RecordKind.CONFIG,
                head,
                reader.row(name, head).orElseThrow());
        config.load(
                name.namespace(),
                RecordKind.CONFIG_VERSION,
                version,
                reader.row(name, version).orElseThrow());
        config.loaded(view.revision());
        return config.references();
    }
}
