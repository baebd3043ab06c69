package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the comment of each module's top package names its other packages, and that every class and package has a comment. */
class PackageCommentsTest {
    private static final Pattern TOP_LEVEL_COMMENT = Pattern.compile("^/\\*\\*", Pattern.MULTILINE);

    @ParameterizedTest
    @CsvSource({
        "store-api, api",
        "store-raft, raft",
        "store-server/kernel, server/kernel",
        "store-server/keys, server/keys",
        "store-server/discovery, server/discovery",
        "store-server/configuration, server/configuration",
        "store-server/mesh, server/mesh",
        "store-server/regions, server/regions",
        "store-server/backup, server/backup",
        "store-server/events, server/events",
        "store-server/node, server/node",
        "store-server/adapters/etcd, server/etcd",
        "store-server/adapters/consul, server/consul",
        "store-server/adapters/zookeeper, server/zookeeper",
        "store-server/adapters/eureka, server/eureka",
        "store-server/adapters/nacos, server/nacos",
        "store-server/adapters/dns, server/dns",
        "store-cli, cli",
        "store-kubernetes, kubernetes",
        "store-testing, testing",
        "clients/spring, spring",
        "tests/harness, harness",
        "jepsen-tests, jepsen",
        "bench, bench"
    })
    void everyPackageIsListedAndEveryFileHasAComment(String module, String rootPackage) throws IOException {
        Path root = MarkdownTable.root().resolve(module + "/src/main/java/dev/store/" + rootPackage);
        String comment = Files.readString(root.resolve("package-info.java"));
        List<Path> sources;
        try (Stream<Path> files = Files.walk(root)) {
            sources = files.filter(Files::isRegularFile).toList();
        }
        List<Path> uncommented = new ArrayList<>();
        for (Path source : sources) {
            if (!TOP_LEVEL_COMMENT.matcher(Files.readString(source)).find()) {
                uncommented.add(source);
            }
        }

        assertThat(sources).isNotEmpty();
        assertThat(uncommented).as("files without a class or package comment").isEmpty();
        assertThat(sources.stream()
                        .map(source ->
                                root.relativize(source.getParent()).toString().replace('/', '.'))
                        .distinct()
                        .filter(name -> !name.isEmpty() && !comment.contains("{@code " + name + "}")))
                .as("packages that the top package's comment does not name")
                .isEmpty();
    }
}
