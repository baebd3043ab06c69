package dev.store.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A real S3 server on loopback, SeaweedFS, with one bucket and one access key. */
public final class S3Server implements AutoCloseable {

    private static final String IDENTITIES = """
            {"identities": [{"name": "store", "actions": ["Admin", "Read", "List", "Write"],
              "credentials": [{"accessKey": "test-id", "secretKey": "test/secret+1"}]}]}""";

    private final PeerProcess process;
    private final int port;
    private final Path credentials;

    /** Starts the server, with its files in a new directory. */
    public S3Server(Path directory) throws IOException {
        Files.createDirectory(directory);
        credentials = Files.writeString(
                directory.resolve("credentials"),
                "[default]\naws_access_key_id = test-id\naws_secret_access_key = test/secret+1\n");
        List<String> command = new ArrayList<>(List.of(
                PeerProcess.directory("seaweedfs").resolve("bin/weed").toString(),
                "-logtostderr",
                "server",
                "-s3",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-s3.ip.bind=127.0.0.1",
                "-dir=" + directory,
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=30",
                "-volume.preStopSeconds=0",
                "-s3.port.iceberg=0",
                "-s3.config=" + Files.writeString(directory.resolve("s3.json"), IDENTITIES)));
        port = Ports.freeBlock(8);
        int next = port;
        for (String service : List.of("s3", "filer", "master", "volume")) {
            command.add("-" + service + ".port=" + next++);
            command.add("-" + service + ".port.grpc=" + next++);
        }
        process = PeerProcess.start(command, Map.of("AWS_EC2_METADATA_DISABLED", "true"), directory.resolve("log"));
        process.awaitReady(() -> Shell.succeeds(
                "curl",
                "-sf",
                "--noproxy",
                "*",
                "-X",
                "PUT",
                "--aws-sigv4",
                "aws:amz:us-east-1:s3",
                "-u",
                "test-id:test/secret+1",
                "-H",
                "x-amz-content-sha256: UNSIGNED-PAYLOAD",
                "http://127.0.0.1:" + port + "/backups"));
    }

    /** The settings of a node that saves its backup here. */
    public Map<String, String> settings() {
        return Map.of(
                "backup.target",
                "s3://backups/site-1",
                "backup.s3-endpoint",
                "http://127.0.0.1:" + port,
                "backup.s3-credentials-file",
                credentials.toString());
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.kill();
    }
}
