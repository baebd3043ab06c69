package dev.store.cli.leases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaseRevokeResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the forms of a lease id on the command line. */
class LeaseIdTest {
    @Test
    void anIdIsHexadecimalOnlyWithItsPrefix() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(
                LeaseGrpc.getRevokeMethod(), request -> LeaseRevokeResponse.getDefaultInstance()))) {
            for (String id : List.of("26", "026", "0x1a")) {
                assertThat(CommandRun.against(member.endpoint())
                                .run("lease", "revoke", id)
                                .exitCode())
                        .isZero();
            }
            for (String id : List.of("1a", "0x", "0x-1", "0x10000000000000000")) {
                assertThat(CommandRun.against(member.endpoint())
                                .run("lease", "revoke", id)
                                .err())
                        .contains("ID: \"" + id + "\" (expected: a whole number)");
            }
            assertThat(member.requests())
                    .extracting(request -> ((LeaseRevokeRequest) request).getLeaseId())
                    .containsExactly(26L, 26L, 26L);
        }
    }
}
