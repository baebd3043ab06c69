package dev.store.cli.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsRolloutClient;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.api.v1.XdsRolloutResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests {@code --wait} against a scripted member. */
class RolloutWaitTest {
    private final List<XdsRolloutRequest> requests = new CopyOnWriteArrayList<>();

    /** Runs a rollback. The member reports the given states in turn, and then repeats the last one. */
    private CommandRun rollback(String arguments, XdsRolloutResponse.Builder... states) throws IOException {
        ConfigPublishResponse published = ConfigPublishResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(7))
                .addOutcomes(ConfigOutcome.newBuilder()
                        .setKey(ConfigKey.newBuilder().setName("shop"))
                        .setChanged(true))
                .build();
        try (ScriptedMember member = ScriptedMember.start(
                ScriptedMember.unary(ConfigGrpc.getRollbackMethod(), request -> published),
                ScriptedMember.unary(XdsGrpc.getRolloutMethod(), request -> {
                    requests.add(request);
                    return states[Math.min(requests.size(), states.length) - 1].build();
                }))) {
            return CommandRun.against(member.endpoint()).run(("traffic rollback " + arguments).split(" "));
        }
    }

    private static XdsRolloutResponse.Builder state() {
        return XdsRolloutResponse.newBuilder();
    }

    @Test
    void waitsUntilNoClientIsPending() throws IOException {
        CommandRun run = rollback("--wait shop 1", state().setPending(2), state().setAccepted(2));

        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).endsWith("accepted by 2 of 2 clients\n");
        assertThat(requests)
                .hasSize(2)
                .allMatch(request ->
                        request.getRevision() == 7 && request.getServices(0).equals("shop"));
    }

    @Test
    void aRejectionFailsWithItsReason() throws IOException {
        XdsRolloutClient.Builder client = XdsRolloutClient.newBuilder()
                .setNode("edge-1")
                .setState(XdsRolloutClient.State.STATE_REJECTED)
                .setReason("bad regex");
        CommandRun run =
                rollback("shop 1 --wait -o json", state().setRejected(1).addClients(client));

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out()).contains("\"result\":\"rejected\"", "edge-1", "bad regex");
    }

    @Test
    void anUnresponsiveMemberIsNotASuccess() throws IOException {
        CommandRun run = rollback("shop 1 --wait 1ms", state().setAccepted(1).addSilentMembers("n3"));

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out()).contains("timed out after 1ms", "member n3 is not responding");
    }

    @Test
    void saysSoIfNoClientIsConcerned() throws IOException {
        CommandRun run = rollback("shop 1 --wait=5s", state());

        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).contains("no connected client uses this change");
    }
}
