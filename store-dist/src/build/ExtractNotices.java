import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A build step that copies the license and notice files of each jar under LIB to OUTPUT/JAR-NAME/, and those of the web
 * console's libraries to OUTPUT/console-NAME/.
 */
final class ExtractNotices {
    private static final Pattern NOTICE =
            Pattern.compile("(?i)(META-INF/(license/)?)?[\\w.-]*(LICENSE|NOTICE)[\\w.-]*(?<!\\.class)");
    private static final Pattern CONSOLE_LICENSE = Pattern.compile(".*/console/web/lib/([\\w-]+)/LICENSE");

    public static void main(String[] args) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(args[0]))) {
            for (Path jar :
                    files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                extract(jar, Path.of(args[1], jar.getFileName().toString().replaceFirst("\\.jar$", "")));
            }
        }
    }

    private static void extract(Path jar, Path directory) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                Matcher library = CONSOLE_LICENSE.matcher(entry.getName());
                if (library.matches()) {
                    copy(zip, entry, directory.resolveSibling("console-" + library.group(1)));
                } else if (NOTICE.matcher(entry.getName()).matches()) {
                    copy(zip, entry, directory);
                }
            }
        }
    }

    private static void copy(ZipFile zip, ZipEntry entry, Path directory) throws IOException {
        Path copy = Files.createDirectories(directory)
                .resolve(Path.of(entry.getName()).getFileName());
        try (InputStream content = zip.getInputStream(entry)) {
            Files.copy(content, copy, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
