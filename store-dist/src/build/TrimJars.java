import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * A build step that deletes unused files, but no classes, from the libraries of the module {@code store-server} or {@code
 * store-kubernetes}. Its arguments are that name and the directory. The JDK's zip file system copies the other entries without
 * compressing them again.
 */
final class TrimJars {
    public static void main(String[] args) throws IOException {
        Path lib = Path.of(args[1]);
        if (args[0].equals("store-kubernetes")) {
            // Indexes of annotations, which only Quarkus reads.
            trim(lib, "kubernetes-*.jar", "/META-INF", "jandex\\.idx");
            return;
        }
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
        int found = 0;
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, jarGlob)) {
            for (Path path : jars) {
                trim(path, directory, unused);
                found++;
            }
        }
        if (found == 0) {
            throw new IOException("no " + jarGlob + " in " + lib);
        }
    }

    private static void trim(Path path, String directory, Pattern unused) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(path);
                DirectoryStream<Path> files = Files.newDirectoryStream(jar.getPath(directory))) {
            for (Path file : files) {
                if (unused.matcher(file.getFileName().toString()).find()) {
                    Files.delete(file);
                }
            }
        }
    }
}
