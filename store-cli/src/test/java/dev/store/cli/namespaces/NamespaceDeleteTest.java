package dev.store.cli.namespaces;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.DeleteNamespaceResponse;
import dev.store.cli.CommandRun;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests what {@code store namespace delete} does if the namespace changes after the plan was shown. */
class NamespaceDeleteTest {
    private static final DeleteNamespaceResponse PLAN =
            contents(9, Map.of("keys", 2, "entries", 1, "deleted_entries", 1, "versions", 3));

    private final NamespaceDelete command = new NamespaceDelete(new CommandRun().context());
    private int deletions;

    @Test
    void dataThatAppearsAtThePromptStopsTheDeletion() {
        assertThatThrownBy(() -> delete(contents(4, Map.of("entries", 2, "versions", 2)), 1))
                .hasMessageContaining("the plan is out of date: entries");
        assertThatThrownBy(() -> delete(contents(5, Map.of("entries", 1, "versions", 4)), 1))
                .hasMessageContaining("the plan is out of date: versions");
        assertThatThrownBy(() -> delete(contents(1, Map.of("leases", 1)), 1))
                .hasMessageContaining("the plan is out of date: leases");
        assertThat(deletions).isZero();
    }

    @Test
    void heartbeatsAndDeletionsAtThePromptDoNotStopTheDeletion() throws IOException {
        delete(contents(12, Map.of("keys", 1, "deleted_entries", 2, "versions", 4)), 1);

        assertThat(deletions).isEqualTo(1);
    }

    @Test
    void aConfirmedDeletionIsNotRepeatedForNewData() {
        assertThatThrownBy(() -> delete(PLAN, 2)).hasMessageContaining("only partly deleted");
        assertThat(deletions).isEqualTo(1);
    }

    @Test
    void yesCoversNewData() throws IOException {
        command.yes = true;

        delete(contents(50, Map.of("keys", 50)), 2);

        assertThat(deletions).isEqualTo(2);
    }

    /** Applies the plan to a namespace that is in use until the last call. */
    private void delete(DeleteNamespaceResponse now, int calls) throws IOException {
        command.delete(
                request -> {
                    if (request.getDryRun()) {
                        return now;
                    }
                    deletions++;
                    return DeleteNamespaceResponse.newBuilder()
                            .setItems(now.getItems())
                            .setInUse(deletions < calls)
                            .setDone(deletions >= calls)
                            .build();
                },
                DeleteNamespaceRequest.getDefaultInstance(),
                PLAN);
    }

    private static DeleteNamespaceResponse contents(long items, Map<String, Integer> counts) {
        DeleteNamespaceResponse.Builder plan =
                DeleteNamespaceResponse.newBuilder().setItems(items);
        counts.forEach((kind, count) -> plan.addContentsBuilder().setKind(kind).setCount(count));
        return plan.build();
    }
}
