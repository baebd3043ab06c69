import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * A build step that deletes unused files, but no classes, from the server's libraries in the directory LIB. The JDK's
 * zip file system copies the other entries without compressing them again.
 */
final class TrimJars {
    public static void main(String[] args) throws IOException {
        Path lib = Path.of(args[0]);
        // The native libraries of platforms that the launcher does not support.
        trim(lib, "rocksdbjni-*.jar", "/", "\\.dll$|-musl\\.so$|linux32|ppc64le|s390x|riscv64");
        // BoringSSL. Members use the JDK's TLS; see PeerEncryption.
        trim(lib, "ratis-thirdparty-misc-*.jar", "/META-INF/native", "netty_tcnative");
        // dnsjava's offer to resolve the JVM's host names, which would load it even if the DNS adapter is off.
        trim(lib, "dnsjava-*.jar", "/META-INF/services", "InetAddressResolverProvider");
        // The web application of DocService, which no node serves.
        trim(lib, "armeria-[0-9]*.jar", "/com/linecorp/armeria/server/docs", "\\.(gz|br)$");
    }

    private static void trim(Path lib, String jarGlob, String directory, String unusedNames) throws IOException {
        Pattern unused = Pattern.compile(unusedNames);
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, jarGlob);
                FileSystem jar = FileSystems.newFileSystem(jars.iterator().next());
                DirectoryStream<Path> files = Files.newDirectoryStream(jar.getPath(directory))) {
            for (Path file : files) {
                if (unused.matcher(file.getFileName().toString()).find()) {
                    Files.delete(file);
                }
            }
        }
    }
}
