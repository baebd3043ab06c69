package dev.store.cli.namespaces;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ListQuotasResponse;
import dev.store.api.v1.NamespaceUse;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.SetQuotaResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the {@code store namespace} commands against a scripted member. */
class NamespaceCommandsTest {
    private final List<SetQuotaRequest> set = new ArrayList<>();
    private ScriptedMember member;

    @BeforeEach
    void startMember() throws IOException {
        ListQuotasResponse namespaces = ListQuotasResponse.newBuilder()
                .addNamespaces(NamespaceUse.newBuilder()
                        .setNamespace("default")
                        .setUsed(Quota.newBuilder().setKeys(3).setBytes(2_048)))
                .addNamespaces(NamespaceUse.newBuilder()
                        .setNamespace("shop")
                        .setQuota(Quota.newBuilder().setKeys(10).setLeases(5))
                        .setUsed(Quota.newBuilder().setKeys(7).setBytes(100)))
                .build();
        member = ScriptedMember.start(
                ScriptedMember.unary(QuotasGrpc.getListQuotasMethod(), request -> namespaces),
                ScriptedMember.unary(QuotasGrpc.getSetQuotaMethod(), request -> {
                    set.add(request);
                    return SetQuotaResponse.newBuilder()
                            .setHeader(ResponseHeader.newBuilder().setRevision(9))
                            .build();
                }));
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void listShowsUsageAndQuotas() {
        CommandRun run = run("namespace", "list");

        assertThat(run.out().lines().map(line -> line.strip().replaceAll(" {2,}", " | ")))
                .containsExactly(
                        "NAMESPACE | KEYS | BYTES | LEASES | WATCHES | CHANGES/S",
                        "default | 3 | 2 KiB | 0 | 0 | 0",
                        "shop | 7 of 10 | 100 B | 0 of 5 | 0 | 0");
    }

    @Test
    void optionsChangeOnlyTheirOwnLimits() {
        CommandRun run = run("namespace", "quota", "shop", "--bytes", "1KiB", "--keys", "none");

        assertThat(run.out()).isEqualTo("revision 9\n");
        assertThat(set)
                .singleElement()
                .satisfies(request -> assertThat(request.getQuota())
                        .isEqualTo(
                                Quota.newBuilder().setBytes(1_024).setLeases(5).build()));
    }

    @Test
    void withoutOptionsTheLimitsAreShown() {
        assertThat(run("namespace", "quota", "shop").out()).contains("keys     10", "bytes    none");
        assertThat(run("namespace", "quota", "shop", "-o", "json").out()).contains("\"keys\":10");
        assertThat(set).isEmpty();
    }

    @Test
    void anInvalidNumberIsRejectedWithAnExample() {
        assertThat(run("namespace", "quota", "shop", "--keys", "many").err()).contains("\"many\"", "such as 10000");
    }

    private CommandRun run(String... args) {
        return CommandRun.against(member.endpoint()).run(args);
    }
}
