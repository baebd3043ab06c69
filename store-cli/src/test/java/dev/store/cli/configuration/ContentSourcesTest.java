package dev.store.cli.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that content reaches the cluster byte for byte, whether it comes from an argument, a file, a pipe or an
 * import.
 */
@Timeout(60)
class ContentSourcesTest {
    private static final List<String> CONTENTS = List.of(
            "\uFEFFmax: 1\n",
            "max: 1\r\nmin: 2\r\n",
            "max: 1\rmin: 2",
            "\n\nmax: 1\n\n\n",
            "max: 1   \n\t# x",
            "name: \"Zoë 's\"\nother: 'a \"b\"' \\ $x ${y} %z",
            "price: 1.10\nsince: 2026-01-02\n",
            "𝄞: €");

    private final LinkedBlockingQueue<ConfigPublishRequest> published = new LinkedBlockingQueue<>();

    @TempDir
    Path directory;

    @Test
    void contentIsTheSameFromArgumentFilePipeAndDirectory() throws Exception {
        try (ScriptedMember member = ScriptedMember.publishing(this::publish)) {
            CommandRun store = CommandRun.against(member.endpoint());
            for (String content : CONTENTS) {
                Path file = Files.createDirectories(directory.resolve("g")).resolve("n.yaml");
                Files.writeString(file, content);

                store.run("config", "publish", "g/n.yaml", content);
                store.run("config", "publish", "g/n.yaml", "-f", file.toString());
                store.withInput(content).run("config", "publish", "g/n.yaml", "-");
                store.run("config", "import", "--allow", "unchecked", directory.toString());

                assertThat(store.exitCode()).as(store.err()).isZero();
                assertThat(published)
                        .hasSizeGreaterThanOrEqualTo(4)
                        .allSatisfy(request -> assertThat(request.getDrafts(0).getContent())
                                .isEqualTo(ByteString.copyFromUtf8(content)));
                published.clear();
            }
        }
    }

    private ConfigPublishResponse publish(ConfigPublishRequest request) {
        published.add(request);
        return ConfigPublishResponse.newBuilder()
                .addOutcomes(ConfigOutcome.newBuilder()
                        .setKey(request.getDrafts(0).getKey())
                        .setVersion(1)
                        .setChanged(true))
                .build();
    }
}
