import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * A build step that stores the libraries that match the given patterns without compression. A package then compresses their similar classes
 * together, which makes their part of the download a quarter smaller.
 */
final class InflateJars {
    /** An index of annotations, which only Quarkus and application servers read. */
    private static final String UNUSED_INDEX = "META-INF/jandex.idx";

    public static void main(String[] patterns) throws IOException {
        for (String pattern : patterns) {
            Path glob = Path.of(pattern);
            try (DirectoryStream<Path> jars = Files.newDirectoryStream(glob.getParent(), glob.getFileName() + ".jar")) {
                for (Path jar : jars) {
                    if (!Files.isSymbolicLink(jar)
                            && !jar.getFileName().toString().startsWith("store-")) {
                        Files.write(jar, inflate(jar));
                    }
                }
            }
        }
    }

    private static byte[] inflate(Path jar) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipFile in = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(bytes)) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (entry.getName().equals(UNUSED_INDEX)) {
                    continue;
                }
                ZipEntry stored = new ZipEntry(entry);
                stored.setMethod(ZipEntry.STORED);
                stored.setCompressedSize(entry.getSize());
                out.putNextEntry(stored);
                in.getInputStream(entry).transferTo(out);
            }
        }
        return bytes.toByteArray();
    }
}
