package dev.store.server.kernel.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.SeparateJvm;
import dev.store.server.testing.TestCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that cannot load BoringSSL. It needs a separate JVM, because a JVM tries that only once. */
@Tag("full")
@Timeout(300)
class BoringSslFallbackTest {
    @Test
    void theJdkServesClientsIfTheLibraryCannotBeLoaded(@TempDir Path directory) throws Exception {
        Path unusable = Files.createFile(directory.resolve("no directory"));

        assertThat(SeparateJvm.run("-Dio.netty.native.workdir=" + unusable, Node.class.getName(), directory.toString()))
                .contains("instead of BoringSSL, because its native library cannot be loaded")
                .contains("echoes=true engine=Jdk");
    }

    static final class Node {
        private Node() {}

        public static void main(String[] directory) throws Exception {
            TestCa ca = new TestCa(Path.of(directory[0]), "ca");
            ca.write("n1", "CN=n1", List.of("n1.member.store"));
            Map<String, String> settings = ca.settings("n1", "require");
            settings.put("tls.provider", "boringssl");
            try (EchoPort port = new EchoPort(settings);
                    SSLSocket socket = port.connect(ca.ca(), null)) {
                System.out.println("echoes=" + EchoPort.echoes(socket) + " engine="
                        + port.next().engine().getClass().getSimpleName());
            }
        }
    }
}
