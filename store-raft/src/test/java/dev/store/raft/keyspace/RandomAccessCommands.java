package dev.store.raft.keyspace;

import static dev.store.raft.keyspace.Commands.bytes;
import static dev.store.raft.keyspace.Commands.prefix;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Delete;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.raft.access.Credential;
import dev.store.raft.v1.AccessLoginRecord;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import java.util.List;
import java.util.Random;

/** Adds callers, and changes of users, roles, tokens and the access mode, to the commands of {@link ReleasedLog}. */
final class RandomAccessCommands {
    private static final ByteString LOGIN_HASH = bytes("0123456789abcdef0123456789abcdef");
    private static final ByteString TOKEN_HASH = bytes("fedcba9876543210fedcba9876543210");
    private static final List<String> PRINCIPALS =
            List.of("root", "root", "alice", "alice", "bob", "token:ci", "system:job", "");
    private static final List<String> ROLES = List.of("writer", "reader", "app", "operator");
    private static final List<RecordKind> SERVICE_RECORDS = List.of(
            RecordKind.INSTANCE, RecordKind.SERVICE, RecordKind.CONFIG, RecordKind.CONFIG_GRAY, RecordKind.LOCK_OWNER);

    private final Random random;

    RandomAccessCommands(Random random) {
        this.random = random;
    }

    /** Gives the command a random caller, or replaces it with a write of a record. */
    Command.Builder vary(Command.Builder command, long nowMs) {
        if (random.nextInt(8) == 0) {
            return accessChange(nowMs).setPrincipal(random.nextInt(5) == 0 ? "alice" : "root");
        }
        Command.Builder varied = random.nextInt(10) == 0
                ? put(RecordKey.of(pick(SERVICE_RECORDS), "k" + random.nextInt(3), "a"), ByteString.EMPTY)
                : command;
        String principal = pick(PRINCIPALS);
        if (principal.equals("token:ci")) {
            varied.setCredential(Credential.id(TOKEN_HASH));
        } else if (principal.equals("alice") && random.nextBoolean()) {
            varied.setCredential(Credential.id(LOGIN_HASH));
        }
        return varied.setPrincipal(principal);
    }

    private Command.Builder accessChange(long nowMs) {
        return switch (random.nextInt(9)) {
            case 0 -> user("root", random.nextInt(4) == 0 ? "reader" : "administrator");
            case 1, 2 -> user(random.nextBoolean() ? "alice" : "bob", pick(ROLES));
            case 3 -> put(RecordKey.of(RecordKind.ROLE, "app"), role());
            case 4, 5 ->
                put(
                        RecordKey.of(RecordKind.ACCESS_MODE),
                        AccessModeRecord.newBuilder()
                                .setMode(
                                        random.nextInt(5) == 0
                                                ? AccessMode.ACCESS_MODE_OBSERVE
                                                : AccessMode.ACCESS_MODE_ENFORCE)
                                .build());
            case 6 ->
                put(
                        RecordKey.numbered(RecordKey.of(RecordKind.LOGIN, "alice"), Credential.id(LOGIN_HASH)),
                        AccessLoginRecord.newBuilder()
                                .setHash(LOGIN_HASH)
                                .setExpiresAtMs(nowMs + 40_000)
                                .build());
            case 7 ->
                put(
                        RecordKey.of(RecordKind.TOKEN, "ci"),
                        AccessTokenRecord.newBuilder()
                                .setHash(TOKEN_HASH)
                                .addRoles(pick(ROLES))
                                .build());
            default ->
                delete(
                        random.nextBoolean()
                                ? RecordKey.of(RecordKind.TOKEN, "ci")
                                : RecordKey.of(RecordKind.USER, "bob"));
        };
    }

    private AccessRoleRecord role() {
        Grant.Builder grant = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .setNames(prefix("k" + (1 + random.nextInt(2))))
                .addActions(AccessAction.ACCESS_ACTION_WRITE);
        if (random.nextBoolean()) {
            grant.addActions(AccessAction.ACCESS_ACTION_READ);
        }
        return AccessRoleRecord.newBuilder().addGrants(grant).build();
    }

    private static Command.Builder user(String name, String role) {
        return put(
                RecordKey.of(RecordKind.USER, name),
                AccessUserRecord.newBuilder().addRoles(role).build());
    }

    private static Command.Builder put(ByteString key, MessageLite value) {
        return put(key, value.toByteString());
    }

    private static Command.Builder put(ByteString key, ByteString value) {
        return Command.newBuilder()
                .setArea(Area.AREA_RECORDS)
                .setPut(Put.newBuilder().setKey(key).setValue(value));
    }

    private static Command.Builder delete(ByteString key) {
        return Command.newBuilder()
                .setArea(Area.AREA_RECORDS)
                .setDelete(Delete.newBuilder().setKeys(KeySelector.newBuilder().setKey(key)));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
