package dev.store.cli.access;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.access.RecoveryFiles;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.AccessUser;
import dev.store.api.v1.ChangePasswordRequest;
import dev.store.api.v1.ChangePasswordResponse;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeRoleResponse;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.ChangeUserResponse;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CheckAccessResponse;
import dev.store.api.v1.CreateTokenResponse;
import dev.store.api.v1.DecidingGrant;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.ListUsersResponse;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.api.v1.LogoutResponse;
import dev.store.api.v1.WhoAmIResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands for logins, users, roles, tokens and permission checks against a scripted member. */
@Timeout(60)
class AccessCommandsTest {
    private static final Grant SHOP = Grant.newBuilder()
            .setKind(AccessKind.ACCESS_KIND_KEYS)
            .addActions(AccessAction.ACCESS_ACTION_READ)
            .addActions(AccessAction.ACCESS_ACTION_WRITE)
            .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("shop/")))
            .build();

    @TempDir
    Path directory;

    private CommandRun run(ScriptedMember member, String... line) {
        return CommandRun.against(member.endpoint())
                .with("STORE_CONFIG", directory.resolve("contexts.yaml").toString())
                .withInput("secret horse\n")
                .run(line);
    }

    @Test
    void laterCommandsUseTheLoginToken() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(
                        AccessGrpc.getLoginMethod(),
                        request -> LoginResponse.newBuilder()
                                .setToken("token of " + request.getUser().length())
                                .setExpiresAtMs(1_000)
                                .build()),
                unary(AccessGrpc.getLogoutMethod(), request -> LogoutResponse.getDefaultInstance()),
                unary(
                        AccessGrpc.getWhoAmIMethod(),
                        request -> WhoAmIResponse.newBuilder()
                                .setPrincipal("alice")
                                .addRoles("shop")
                                .addGrants(SHOP)
                                .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                                .build()))) {
            CommandRun spaced = run(member, "login", "alice", "--password-stdin");
            assertThat(spaced.exitCode()).as(spaced.err()).isEqualTo(ExitCode.OK);
            assertThat(spaced.out()).isEqualTo("logged in as alice until 1970-01-01T00:00:01Z, context default\n");
            assertThat(((LoginRequest) member.requests().get(0)).getPassword()).isEqualTo("secret horse");
            Path file = directory.resolve("contexts.yaml");
            Files.writeString(file, Files.readString(file).replace("token of 5", "token-5"));

            assertThat(run(member, "whoami").out())
                    .isEqualTo("alice\nroles     shop\nmay       read, write keys shop/* in default\n");
            assertThat(run(member, "logout").exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run(member, "logout").exitCode()).isEqualTo(ExitCode.NO);

            assertThat(member.authorizationHeaders()).containsExactly("null", "Bearer token-5", "Bearer token-5");
            assertThat(file).content().doesNotContain("token-5").contains("user: \"alice\"");
        }
    }

    @Test
    void recoveryPrintsTheTokenThatTheMemberWritesAndLeavesNoFile() throws Exception {
        Files.writeString(directory.resolve("IDENTITY"), "");
        Files.writeString(directory.resolve(RecoveryFiles.TOKEN), "stale");
        try (WatchService member = directory.getFileSystem().newWatchService()) {
            directory.register(member, StandardWatchEventKinds.ENTRY_CREATE);
            CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(() -> recover("30s"));
            member.take();
            Files.delete(directory.resolve(RecoveryFiles.REQUEST));
            Files.move(
                    Files.writeString(directory.resolve("part"), "stt_fresh\n"),
                    directory.resolve(RecoveryFiles.TOKEN));

            assertThat(run.get().out()).isEqualTo("stt_fresh\n");
        }
        assertThat(directory.toFile().list()).containsExactly("IDENTITY");
    }

    @Test
    void recoveryNeedsADataDirectoryWithARunningMember() throws IOException {
        assertThat(recover("100ms").exitCode()).isEqualTo(ExitCode.USAGE);
        Files.writeString(directory.resolve("IDENTITY"), "");

        assertThat(recover("100ms").exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(directory.toFile().list()).containsExactly("IDENTITY");
    }

    private CommandRun recover(String timeout) {
        return CommandRun.against("127.0.0.1:1").run("access", "recover", directory.toString(), "--timeout", timeout);
    }

    @Test
    void passwdReadsTwoLinesFromStandardInput() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(AccessGrpc.getChangePasswordMethod(), request -> ChangePasswordResponse.getDefaultInstance()))) {
            CommandRun one = run(member, "passwd", "alice", "--password-stdin");
            CommandRun two = CommandRun.against(member.endpoint())
                    .withInput("secret horse\r\nbattery staple\r\n")
                    .run("passwd", "alice", "--password-stdin");

            assertThat(one.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(one.err()).contains("one line on standard input (expected: two");
            assertThat(two.exitCode()).as(two.err()).isEqualTo(ExitCode.OK);
            assertThat(member.requests())
                    .containsExactly(ChangePasswordRequest.newBuilder()
                            .setUser("alice")
                            .setPassword("secret horse")
                            .setNewPassword("battery staple")
                            .build());
        }
    }

    @Test
    void aTrailingAsteriskMeansAPrefix() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(AccessGrpc.getChangeRoleMethod(), request -> ChangeRoleResponse.getDefaultInstance()))) {
            run(member, "role", "grant", "shop", "read,write", "shop/*");
            run(member, "role", "grant", "shop", "read,write", "shop/", "--prefix");

            assertThat(member.requests())
                    .extracting(request -> ((ChangeRoleRequest) request).getAddGrants(0))
                    .containsExactly(SHOP, SHOP);
        }
    }

    @Test
    void aWrongPasswordLeavesNothingBehind() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(AccessGrpc.getLoginMethod(), request -> {
            throw new StoreException(ErrorCode.UNAUTHENTICATED, "user or password: wrong");
        }))) {
            CommandRun run = run(member, "login", "alice", "--password-stdin");

            assertThat(run.exitCode()).isEqualTo(ExitCode.DENIED);
            assertThat(run.err()).doesNotContain("horse");
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void aCheckNamesTheGrantThatDecides() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                AccessGrpc.getCheckAccessMethod(),
                request -> request.getPrincipal().equals("alice")
                        ? CheckAccessResponse.newBuilder()
                                .setAllowed(true)
                                .addDeciding(DecidingGrant.newBuilder()
                                        .setRole("shop")
                                        .setGrant(SHOP))
                                .build()
                        : CheckAccessResponse.newBuilder()
                                .setReason("bob has no role")
                                .build()))) {
            CommandRun yes = run(member, "access", "check", "alice", "write", "shop/cart");
            CommandRun no = run(member, "access", "check", "bob", "read", "--kind", "cluster", "-o", "json");

            assertThat(yes.out()).isEqualTo("yes, by role shop: read, write keys shop/* in default\n");
            assertThat(no.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(no.out()).isEqualTo("{\"allowed\":false,\"reason\":\"bob has no role\",\"deciding\":[]}\n");
            CheckAccessRequest checkRequest =
                    (CheckAccessRequest) member.requests().get(0);
            assertThat(checkRequest.getAction()).isEqualTo(AccessAction.ACCESS_ACTION_WRITE);
            assertThat(checkRequest.getNames().getKey().toStringUtf8()).isEqualTo("shop/cart");
            assertThat(((CheckAccessRequest) member.requests().get(1)).hasNames())
                    .isFalse();
        }
    }

    @Test
    void roleGrantSendsAndPrintsTheGrant() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(AccessGrpc.getChangeRoleMethod(), request -> ChangeRoleResponse.getDefaultInstance()))) {
            CommandRun run = run(member, "role", "grant", "shop", "write,read", "shop/", "--prefix");

            assertThat(run.out()).isEqualTo("shop: granted read, write keys shop/* in default, revision 0\n");
            assertThat(((ChangeRoleRequest) member.requests().get(0)).getAddGrants(0))
                    .isEqualTo(SHOP);
            assertThat(run(member, "role", "grant", "shop", "read", "x", "--kind", "cluster")
                            .err())
                    .contains("cluster has no names");
            assertThat(run(member, "role", "grant", "shop", "reed").err()).contains("read, write or manage");
        }
    }

    @Test
    void usersAndTokensAreCreatedWithTheirRoles() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(AccessGrpc.getChangeUserMethod(), request -> ChangeUserResponse.getDefaultInstance()),
                unary(
                        AccessGrpc.getListUsersMethod(),
                        request -> ListUsersResponse.newBuilder()
                                .addUsers(
                                        AccessUser.newBuilder().setName("alice").addRoles("shop"))
                                .build()),
                unary(
                        AccessGrpc.getCreateTokenMethod(),
                        request -> CreateTokenResponse.newBuilder()
                                .setSecret("secret of " + request.getName())
                                .build()))) {
            assertThat(run(member, "user", "add", "alice", "--role", "shop", "--password-stdin")
                            .exitCode())
                    .isEqualTo(ExitCode.OK);
            assertThat(run(member, "user", "revoke", "alice", "shop", "reader").out())
                    .startsWith("revoked shop, reader from alice");
            assertThat(run(member, "user", "list").out()).contains("alice   shop    no");
            assertThat(run(member, "token", "create", "ci", "--ttl", "90d").out())
                    .isEqualTo("secret of ci\n");

            ChangeUserRequest added = (ChangeUserRequest) member.requests().get(0);
            assertThat(added.getCreate()).isTrue();
            assertThat(added.getPassword()).isEqualTo("secret horse");
            assertThat(added.getAddRolesList()).containsExactly("shop");
        }
    }
}
