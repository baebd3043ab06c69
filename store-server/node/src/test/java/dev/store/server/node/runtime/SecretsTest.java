package dev.store.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.ListTokensRequest;
import dev.store.api.v1.ListUsersRequest;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.testing.TestCluster;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests that passwords and tokens never reach logs, stored data or errors, at any log level. */
@Isolated("reads the log")
class SecretsTest {
    /** Matches all passwords of the test, and all tokens. */
    private static final Pattern SECRET = Pattern.compile("canary-[a-z]+|st[ot]_[A-Za-z0-9_-]{43}");

    @TempDir
    Path directory;

    private final List<String> texts = Collections.synchronizedList(new ArrayList<>());

    @Test
    @Timeout(120)
    void noSecretReachesTheLogTheDataTheAuditOrAnError() throws IOException {
        Path data = directory.resolve("data");
        Path audit = directory.resolve("audit.json");
        Logger root = ((LoggerContext) LoggerFactory.getILoggerFactory()).getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        List<Appender<ILoggingEvent>> usual = new ArrayList<>();
        for (Iterator<Appender<ILoggingEvent>> all = root.iteratorForAppenders(); all.hasNext(); ) {
            usual.add(all.next());
        }
        usual.forEach(root::detachAppender);
        Found found = new Found();
        found.start();
        root.addAppender(found);
        ProcessLog.open("trace", error -> {});
        try (TestCluster cluster =
                TestCluster.start(data, 1, Map.of("audit.file", audit.toString(), "audit.changes", "true"))) {
            useAllOf(cluster.node(0));
            texts.addAll(records(cluster.node(0)));
            var copy = cluster.node(0)
                    .server()
                    .replica()
                    .writeSnapshot(
                            Files.createDirectories(data.resolve("copies")).resolve("copy"))
                    .join();
            assertThat(copy).isNotNull();
        } finally {
            ProcessLog.open("info", error -> {});
            root.detachAppender(found);
            usual.forEach(root::addAppender);
        }

        assertThat(Files.readString(audit)).contains("login-failed", "ChangeUser", "CreateToken", "KV/Put", "refused");
        assertThat(found.seen).as("lines of the log").isPositive();
        assertThat(texts).as("errors, records and lines of the log").noneMatch(SecretsTest::hasSecret);
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile)).isNotEmpty().noneMatch(SecretsTest::fileHasSecret);
        }
    }

    private void useAllOf(TestCluster.Node node) {
        AccessGrpc.AccessBlockingStub open = AccessGrpc.newBlockingStub(node.channel());
        TestCluster.awaitServed("the first user", () -> open.changeUser(user("root", "canary-first", "administrator")));
        String token = login(open, "root", "canary-first");
        var enforced = open.setAccessMode(SetAccessModeRequest.newBuilder()
                .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                .build());
        assertThat(enforced.hasHeader()).isTrue();
        AccessGrpc.AccessBlockingStub access = as(token, open);
        String service = access.createToken(CreateTokenRequest.newBuilder()
                        .setName("service")
                        .addRoles("writer")
                        .build())
                .getSecret();
        PutRequest put = PutRequest.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build();
        assertThat(as(service, node.kv()).put(put).hasHeader()).isTrue();
        var changed = access.changeUser(user("alice", "canary-second"));
        assertThat(changed.getUser().getHasPassword()).isTrue();
        texts.add(access.listUsers(ListUsersRequest.getDefaultInstance()).toString());
        texts.add(access.listTokens(ListTokensRequest.getDefaultInstance()).toString());
        failed(() -> login(open, "alice", "canary-wrong"));
        failed(() -> login(open, "nobody", "canary-wrong"));
        failed(() -> access.changeUser(user("alice", "canary-third")));
        failed(() -> as(service, open).changeUser(user("bob", "canary-fourth")));
        failed(() -> as("stt_" + "x".repeat(43), node.kv()).put(put));
        String alice = login(open, "alice", "canary-second");
        failed(() -> as(alice, node.kv()).put(put));
    }

    private void failed(Runnable call) {
        Throwable failure = catchThrowable(call::run);
        assertThat(failure).isNotNull();
        texts.add(failure.toString());
    }

    private static List<String> records(TestCluster.Node node) {
        List<String> records = new ArrayList<>();
        KeyRange all = KeyRange.prefix(ByteString.copyFromUtf8("default\0"));
        try (KeyspaceView view = node.server().replica().view();
                KeyspaceView.KeyCursor cursor = view.scan(all, 0)) {
            while (cursor.next()) {
                records.add(cursor.scopedKey().toString(StandardCharsets.ISO_8859_1)
                        + cursor.keyRecord().value().toString(StandardCharsets.ISO_8859_1));
            }
        }
        assertThat(records).hasSizeGreaterThan(4);
        return records;
    }

    private static String login(AccessGrpc.AccessBlockingStub access, String user, String password) {
        return access.login(LoginRequest.newBuilder()
                        .setUser(user)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    private static ChangeUserRequest user(String name, String password, String... roles) {
        return ChangeUserRequest.newBuilder()
                .setName(name)
                .setCreate(true)
                .setPassword(password)
                .addAllAddRoles(List.of(roles))
                .build();
    }

    private static <T extends AbstractStub<T>> T as(String token, T stub) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static boolean hasSecret(String text) {
        return SECRET.matcher(text).find();
    }

    private static boolean fileHasSecret(Path file) {
        try {
            return hasSecret(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Collects the log lines that contain a secret. */
    private final class Found extends AppenderBase<ILoggingEvent> {
        private volatile int seen;

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // Logback calls this under a lock.
        protected void append(ILoggingEvent line) {
            seen++;
            String text = line.getLoggerName() + ": " + line.getFormattedMessage()
                    + (line.getThrowableProxy() == null ? "" : ThrowableProxyUtil.asString(line.getThrowableProxy()));
            if (hasSecret(text)) {
                texts.add(text);
            }
        }
    }
}
