package dev.store.compat.differential.zookeeper;

import static dev.store.compat.differential.zookeeper.Requests.PERSISTENT_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.RECURSIVE_WATCH;
import static dev.store.compat.differential.zookeeper.Requests.addWatch;
import static dev.store.compat.differential.zookeeper.Requests.auth;
import static dev.store.compat.differential.zookeeper.Requests.createNode;
import static dev.store.compat.differential.zookeeper.Requests.exists;
import static dev.store.compat.differential.zookeeper.Requests.getChildren;
import static dev.store.compat.differential.zookeeper.Requests.ofPath;
import static dev.store.compat.differential.zookeeper.Requests.setData;
import static dev.store.compat.differential.zookeeper.Requests.watch;
import static dev.store.compat.differential.zookeeper.Requests.withoutBody;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.UnaryOperator;

/** Fixed scenarios for the handshake and for sessions that move or close. */
final class SessionScenarios {
    private final Mirror mirror;

    SessionScenarios(Mirror mirror) {
        this.mirror = mirror;
    }

    void run() {
        newSessions();
        mirror.closeClients();
        mirror.connect("A", "B");
        mirror.each("A", createNode("/sessions"));
        refusedResumptions();
        movedSession();
        closedSession();
    }

    private void newSessions() {
        open("without the last byte", Handshake.NEW.withLastByte());
        open("of a client that accepts a read-only server", Handshake.NEW.withLastByte((byte) 1));
        open("with an empty password", Handshake.NEW.withSession(0, ByteString.EMPTY));
        for (int millis : List.of(-1, 0, 3_999, 4_000, 4_001, 12_345, 3_600_000, 3_600_001)) {
            // The short sessions send nothing more, because they could expire on a busy machine.
            mirror.same("a timeout of " + millis + " ms", server -> {
                String response = server.connect("N", Handshake.NEW.withTimeout(millis));
                server.client("N").close();
                return response;
            });
        }
        open("of an unknown session", Handshake.NEW.withSession(0x7123_4567_89abL, Handshake.NO_PASSWORD));
        open(
                "of an unknown session, without the last byte",
                Handshake.NEW.withSession(-5, Handshake.NO_PASSWORD).withLastByte());
    }

    private void open(String description, Handshake handshake) {
        mirror.same("a handshake " + description, server -> List.of(server.connect("N", handshake), server.drain()));
    }

    private void refusedResumptions() {
        mirror.connect("C");
        mirror.each("C", createNode("/sessions/kept", NodeKind.EPHEMERAL));
        for (ByteString password : List.of(Handshake.NO_PASSWORD, ByteString.EMPTY, ByteString.copyFromUtf8("short"))) {
            resume(
                    "C",
                    "wrong",
                    "a wrong password",
                    handshake -> handshake.withSession(handshake.sessionId(), password));
        }
        resume("C", "C", "the right password, without the last byte", Handshake::withLastByte);
        mirror.each("C", exists("/sessions/kept"));
    }

    /** Drops the connection of a client, and sends a handshake for its session. */
    private void resume(String client, String as, String description, UnaryOperator<Handshake> change) {
        mirror.same(client + " resumes with " + description, server -> {
            server.client(client).close();
            return List.of(server.connect(as, change.apply(server.client(client).resumption())), server.drain());
        });
    }

    /** The session keeps its nodes. Watches and identities belong to the old connection, which can no longer write. */
    private void movedSession() {
        mirror.connect("M0");
        mirror.each("M0", createNode("/sessions/moved", NodeKind.EPHEMERAL));
        for (int move = 0; move < 3; move++) {
            String old = "M" + move;
            String next = "M" + (move + 1);
            int skippedMembers = move;
            mirror.each(old, auth("digest", "ann:secret"), addWatch("/sessions", RECURSIVE_WATCH));
            mirror.same(old + " writes after its session has moved", server -> {
                // The session moves to the next member, to the previous one, and to the same one.
                for (int i = 0; i < skippedMembers; i++) {
                    server.nextPort();
                }
                return List.of(
                        server.connect(next, server.client(old).resumption()),
                        server.call(old, createNode("/sessions/late")));
            });
            mirror.pipeline(
                    next,
                    withoutBody(Opcode.WHO_AM_I),
                    ofPath(Opcode.GET_EPHEMERALS, "/"),
                    setData("/sessions/moved", ""));
            mirror.each("A", getChildren("/sessions"));
        }
    }

    private void closedSession() {
        mirror.connect("E");
        mirror.each("E", createNode("/sessions/closed", NodeKind.EPHEMERAL), watch(Opcode.EXISTS, "/sessions/closed"));
        mirror.each("A", watch(Opcode.GET_DATA, "/sessions/closed"), watch(Opcode.GET_CHILDREN, "/sessions"));
        mirror.each("B", addWatch("/sessions", PERSISTENT_WATCH), addWatch("/sessions", RECURSIVE_WATCH));
        mirror.pipeline("E", setData("/sessions", "last"), withoutBody(Opcode.CLOSE_SESSION));
        mirror.each("A", getChildren("/sessions"), createNode("/sessions/s", NodeKind.SEQUENTIAL));
        resume("E", "E", "a closed session", handshake -> handshake);
    }
}
