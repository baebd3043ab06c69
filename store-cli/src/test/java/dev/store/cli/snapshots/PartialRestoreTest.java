package dev.store.cli.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ImportedZnode;
import dev.store.cli.CommandRun;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a partial restore refuses to write. */
class PartialRestoreTest {

    @ParameterizedTest
    @ValueSource(strings = {"--prefix", "--group", "--service"})
    void anEmptySelectionDoesNotMeanEverything(String flag) {
        CommandRun run =
                CommandRun.against("127.0.0.1:1").run("backup", "restore", "--at", "1", flag, "", "--prune", "--yes");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(flag + ": empty");
    }

    private static ImportedZnode znode(String path, String data, String scheme) {
        ImportedZnode.Builder node = ImportedZnode.newBuilder().setZnode(path).setData(ByteString.copyFromUtf8(data));
        node.addAclBuilder().setScheme(scheme);
        return node.build();
    }

    private static ZnodeDiff diff(boolean oldAcls) {
        ZnodeDiff diff = new ZnodeDiff(
                new TreeMap<>(Map.of("/a", znode("/a", "new", "digest"), "/b", znode("/b", "new", "world"))),
                new TreeMap<>(Map.of("/a", znode("/a", "old", "world"), "/b", znode("/b", "old", "world"))),
                1,
                new PlanListing(new BackupRestore(new CommandRun().context()), "znodes"),
                oldAcls);
        diff.planSaved(path -> false);
        return diff;
    }

    @Test
    void aChangedAclIsUndoneOnlyOnRequest() {
        assertThat(diff(false).writes).map(ImportedZnode::getZnode).containsExactly("/b");
        assertThat(diff(false).leftOut).singleElement().asString().contains("/a", "--access-at");
        assertThat(diff(true).writes).map(node -> node.getAcl(0).getScheme()).containsExactly("world", "world");
    }
}
