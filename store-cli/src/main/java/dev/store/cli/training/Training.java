package dev.store.cli.training;

import dev.store.cli.Store;
import dev.store.cli.command.Context;
import dev.store.cli.print.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The training run for the class archive (AOT cache). It runs the most frequent commands against a stub member, so that
 * bin/store can archive the classes that they load. If all commands behave as expected, it prints {@code trained} and
 * exits with 0.
 */
public final class Training {
    private static final String[][] COMMANDS = {
        {"0", "get", "key"},
        {"0", "get", "key", "--long"},
        {"0", "get", "key", "-o", "json"},
        {"0", "put", "key", "value"},
        {"0", "put", "key", "value", "-o", "json"},
        {"0", "del", "key"},
        {"0", "range", "key", "--prefix"},
        {"0", "range", "key", "--prefix", "-o", "json"},
        {"0", "lease", "list"},
        {"0", "config", "list"},
        {"0", "config", "get", "group/name"},
        {"0", "config", "history", "group/name"},
        {"0", "service", "list"},
        {"0", "service", "resolve", "name"},
        {"0", "member", "list"},
        {"0", "events"},
        {"2", "get", "key", "--rev", "x"},
        {"0", "get", "--help"},
        {"0", "--help"}
    };

    private Training() {}

    public static void main(String[] args) throws Exception {
        try (StubMember member = StubMember.start()) {
            String endpoints = "127.0.0.1:" + member.port();
            for (String[] each : COMMANDS) {
                run(Map.of("STORE_ENDPOINTS", endpoints), each);
            }
        }
        Path directory = Files.createTempDirectory("store-training");
        try {
            trainSecured(directory);
        } catch (IOException | GeneralSecurityException e) {
            // The JDK has no keytool. The only consequence is that commands over TLS start more slowly.
            System.out.println("without TLS: " + e);
        } finally {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
        System.out.println("trained");
    }

    /** Runs commands through a context with TLS and a token. */
    private static void trainSecured(Path directory)
            throws IOException, GeneralSecurityException, InterruptedException {
        ThrowawayKey key = ThrowawayKey.generate(directory);
        try (StubMember member = StubMember.start(key.context())) {
            Map<String, String> environment =
                    Map.of("STORE_CONFIG", directory.resolve("contexts.yaml").toString());
            String endpoint = "localhost:" + member.port();
            run(
                    environment,
                    "0",
                    "context",
                    "add",
                    "a",
                    "--endpoints",
                    endpoint,
                    "--ca",
                    key.certificate().toString(),
                    "--token",
                    "token");
            run(environment, "0", "get", "key");
            run(environment, "0", "put", "key", "value");
        }
    }

    /** Runs a command. The first element is the expected exit code. */
    private static void run(Map<String, String> environment, String... each) {
        String[] line = Arrays.copyOfRange(each, 1, each.length);
        int code = Store.run(line, context(environment));
        if (code != Integer.parseInt(each[0])) {
            throw new IllegalStateException(
                    "store " + String.join(" ", line) + " exited with " + code + " (expected: " + each[0] + ")");
        }
    }

    private static Context context(Map<String, String> environment) {
        return new Context(
                environment,
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                Terminal.of(environment));
    }
}
