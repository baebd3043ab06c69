package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigPurgeResponse;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.DeleteNamespaceResponse;
import dev.store.api.v1.NamespaceContent;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code store config purge} and {@code store namespace delete} against a scripted member. */
class CleanupCommandsTest {
    private final List<ConfigPurgeRequest> purges = new CopyOnWriteArrayList<>();
    private final AtomicInteger deletions = new AtomicInteger();
    private ScriptedMember member;

    @BeforeEach
    void startMember() throws IOException {
        member = ScriptedMember.start(
                ScriptedMember.unary(NamespacesGrpc.getDeleteMethod(), this::delete),
                ScriptedMember.unary(ConfigGrpc.getPurgeMethod(), request -> {
                    if (!request.getDryRun()) {
                        purges.add(request);
                    }
                    return ConfigPurgeResponse.newBuilder()
                            .setVersions(3)
                            .setSchema(true)
                            .setLastVersion(7)
                            .build();
                }));
    }

    private DeleteNamespaceResponse delete(DeleteNamespaceRequest request) {
        DeleteNamespaceResponse.Builder response = DeleteNamespaceResponse.newBuilder();
        return request.getDryRun()
                ? response.setItems(20)
                        .addContents(
                                NamespaceContent.newBuilder().setKind("keys").setCount(20))
                        .build()
                : response.setItems(1)
                        .setInUse(request.getNamespace().equals("busy"))
                        .setDone(deletions.incrementAndGet() == 20)
                        .build();
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void withoutATerminalOrYesTheCommandsOnlyShowThePlan() {
        CommandRun purge = run("config", "purge", "g/a");
        CommandRun delete = run("namespace", "delete", "shop");

        assertThat(purge.out()).isEqualTo("purge g/a: 3 versions, its schema\n");
        assertThat(delete.out()).isEqualTo("delete namespace shop:\n  keys: 20\n");
        assertThat(List.of(purge.exitCode(), delete.exitCode())).containsOnly(ExitCode.USAGE);
        assertThat(purges).isEmpty();
        assertThat(deletions).hasValue(0);
    }

    @Test
    void thePlanIsVisibleBeforeAnythingIsDeleted() {
        List<Integer> deletionsAtFlush = new ArrayList<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (size() > 0) {
                    deletionsAtFlush.add(deletions.get());
                }
            }
        };
        Context plain = CommandRun.against(member.endpoint()).context();

        Store.run(
                new String[] {"namespace", "delete", "shop", "--yes"},
                new Context(plain.environment(), plain.in(), out, plain.err(), plain.terminal()));

        assertThat(deletionsAtFlush).startsWith(0);
    }

    @Test
    void aPurgeExpectsTheVersionThatItHasShown() {
        assertThat(run("config", "purge", "g/a", "--yes").out()).endsWith("g/a purged\n");
        assertThat(purges).extracting(ConfigPurgeRequest::getExpectedVersion).containsExactly(7L);
    }

    @Test
    void aDeletionContinuesUntilTheNamespaceIsEmpty() {
        assertThat(run("namespace", "delete", "shop", "--yes").out()).endsWith("namespace shop deleted\n");
        assertThat(deletions).hasValue(20);
    }

    @Test
    void aDeletionFailsIfClientsKeepWriting() {
        CommandRun run = run("namespace", "delete", "busy", "--yes");

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.err()).contains("only partly deleted");
    }

    private CommandRun run(String... args) {
        return CommandRun.against(member.endpoint()).run(args);
    }
}
