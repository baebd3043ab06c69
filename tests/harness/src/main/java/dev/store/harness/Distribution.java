package dev.store.harness;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The built product under test, in the installation layout that the module {@code store-dist} assembles.
 *
 * @param home the root of the checkout
 */
public record Distribution(Path home) {
    private static final String LAYOUT = "store-dist/target/store";
    private static final String SERVER_LIB = LAYOUT + "/lib/server";
    private static final String PACKAGES = "store-dist/target/packages";

    private static final int BUILD_DIGITS = 10;

    /** The class data sharing archive of each checkout, prepared once per JVM. */
    private static final Map<Path, Path> ARCHIVES = new ConcurrentHashMap<>();

    /**
     * Finds the distribution by searching upwards from the property {@code store.home}, or else the working directory.
     */
    public static Distribution find() {
        String named = System.getProperty("store.home");
        Path start = Path.of(named == null ? "" : named).toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.isDirectory(directory.resolve(SERVER_LIB))) {
                Distribution found = new Distribution(directory);
                found.requireCurrent();
                return found;
            }
        }
        throw new HarnessException(
                "no " + SERVER_LIB + " above " + start + " (expected: a built server; run mvn package first)");
    }

    /** Fails if a module was rebuilt but the layout was not, because a test would then run stale code. */
    private void requireCurrent() {
        for (String part : List.of("server", "cli", "kubernetes")) {
            Path packaged = layout().resolve("lib").resolve(part);
            for (Path jar : list(home.resolve("store-" + part + "/target/dist/lib"), "store-*.jar")) {
                if (differ(jar, packaged.resolve(jar.getFileName()))) {
                    throw new HarnessException(packaged + " is older than " + jar + "; run mvn -DskipTests package");
                }
            }
        }
    }

    private static boolean differ(Path file, Path copy) {
        try {
            return !Files.exists(copy) || Files.mismatch(file, copy) >= 0;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot compare " + file + " with " + copy, e);
        }
    }

    private static List<Path> list(Path directory, String glob) {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
                files.forEach(found::add);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot list " + directory, e);
            }
        }
        return found;
    }

    /** The unpacked installation, with {@code bin}, {@code lib} and {@code conf}. */
    public Path layout() {
        return home.resolve(LAYOUT);
    }

    /** The tarball, which the profiles {@code dist} and {@code full} build. */
    public Path tarball() {
        return artifact("store-*.tar.gz");
    }

    /** The Debian package, which the profiles {@code dist} and {@code full} build. */
    public Path debianPackage() {
        return artifact("store_*_all.deb");
    }

    private Path artifact(String glob) {
        List<Path> found = list(home.resolve(PACKAGES), glob);
        if (found.size() != 1) {
            throw new HarnessException(found.size() + " files " + glob + " in " + home.resolve(PACKAGES)
                    + " (expected: 1; run mvn -Pdist -DskipTests package)");
        }
        return found.get(0);
    }

    /** The directory of the server's jars. */
    public Path lib() {
        return home.resolve(SERVER_LIB);
    }

    /**
     * A fingerprint of the build, which is the same for the same classes whenever and wherever they were built. For
     * third-party jars only the name is hashed, since it contains the version.
     */
    public String build() {
        try (Stream<Path> jars = Files.list(lib())) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Path jar :
                    jars.filter(jar -> jar.toString().endsWith(".jar")).sorted().toList()) {
                String name = jar.getFileName().toString();
                digest.update(name.getBytes(StandardCharsets.UTF_8));
                if (name.startsWith("store-")) {
                    addContent(digest, jar);
                }
            }
            return HexFormat.of().formatHex(digest.digest()).substring(0, BUILD_DIGITS);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + lib(), e);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-256", e);
        }
    }

    /** Skips the file that names the commit, because it changes even when only the docs do. */
    private static void addContent(MessageDigest digest, Path jar) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(jar)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.getName().endsWith("/version.properties")) {
                    digest.update(entry.getName().getBytes(StandardCharsets.UTF_8));
                    digest.update(zip.readAllBytes());
                }
            }
        }
    }

    /** The path of the {@code store} command. */
    public Path command() {
        return layout().resolve("bin/store");
    }

    /** The {@code java} executable of this JVM. */
    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /**
     * Memory flags that let three nodes fit on a laptop. As in {@code bin/store}, the initial sizes, huge pages and a
     * fixed address for the class archive save CPU time at start-up. A JVM that lacks one of these options ignores it.
     */
    private static final List<String> SMALL = List.of(
            "-Xms128m",
            "-Xmn40m",
            "-Xmx256m",
            "-XX:MetaspaceSize=96m",
            "-XX:MaxDirectMemorySize=128m",
            "-XX:+UseSerialGC",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            "-Xlog:pagesize=off",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=0");

    /** Netty, protobuf and RocksDB use native access and {@code sun.misc.Unsafe}, about which the JVM would print warnings. */
    private static final List<String> ACCESS =
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    /** Matches the line of {@code bin/store} that sets a server's default memory flags. Only a server sizes direct memory. */
    private static final Pattern FLAGS =
            Pattern.compile("^ *memory=\\((-X.+MaxDirectMemorySize.+)\\)$", Pattern.MULTILINE);

    /**
     * The command line that starts the server's main class. The caller appends the arguments.
     *
     * @param jars the directory of the server's jars. Those of an earlier release run on the Java in the sibling directory {@code jvm}.
     * @param productMemory whether to use the product's default memory flags instead of the reduced ones
     */
    List<String> serverCommand(Path jars, List<Path> patches, boolean productMemory) {
        boolean released = !jars.equals(lib());
        List<String> command = new ArrayList<>();
        command.add(released ? jars.resolveSibling("jvm/bin/java").toString() : java());
        command.addAll(productMemory ? productMemory() : SMALL);
        // Test nodes are too short-lived to benefit from the C2 compiler.
        command.add("-XX:TieredStopAtLevel=1");
        // Most of the code that a start would compile never runs again.
        command.add("-XX:CompileThresholdScaling=3");
        if (!released) {
            command.addAll(ACCESS);
        }
        if (patches.isEmpty() && !released) {
            // Any other class path invalidates the class archive.
            command.addAll(archiveFlags());
        }
        command.add("-cp");
        command.add(classPath(patches, jars));
        command.add("dev.store.server.ServerMain");
        return command;
    }

    /** The command line for a test's main class that runs servers in its own JVM. The caller appends the arguments. */
    public List<String> testCommand(List<Path> first, String main) {
        List<String> command = new ArrayList<>(List.of(java(), "-Xmx1g", "-XX:+UseSerialGC"));
        command.addAll(ACCESS);
        command.addAll(List.of("-cp", classPath(first), main));
        return command;
    }

    private List<String> productMemory() {
        try {
            List<String> lines = FLAGS.matcher(Files.readString(command()))
                    .results()
                    .map(line -> line.group(1))
                    .toList();
            if (lines.size() != 1) {
                throw new HarnessException(command() + ": " + lines.size()
                        + " lines memory=(…) with the flags of a server (expected: one)");
            }
            return List.of(lines.get(0).split(" ", -1));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + command(), e);
        }
    }

    /** Flags for the class archive that {@code bin/store} creates where it can. The archive only speeds up start-up. */
    private List<String> archiveFlags() {
        Path archive = prepareArchive();
        if (archive.toFile().length() == 0) {
            return List.of();
        }
        // The JVM rejects the archive without the launcher's profile level. It would also warn after a rebuild.
        return List.of(
                "-XX:AOTCache=" + archive,
                "-XX:TypeProfileLevel=0",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTReplayTraining",
                "-Xlog:cds*=off",
                "-Xlog:aot*=off");
    }

    /**
     * Creates the class archive if it is missing or older than the build, and returns its path. That can take over a
     * minute on a busy machine, so call this before a timed wait for a node that {@code bin/store} starts.
     */
    public Path prepareArchive() {
        return ARCHIVES.computeIfAbsent(home, any -> prepare());
    }

    private Path prepare() {
        List<String> command = List.of(command().toString(), "server", "prepare");
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().remove("STORE_CACHE_DIR");
        try {
            Process process = builder.start();
            int code = process.waitFor();
            if (code != 0) {
                throw new HarnessException(command + " exited with code " + code + " (expected: 0)");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while " + command + " ran", e);
        }
        String version = System.getProperty("java.version").replaceFirst("[^0-9.].*", "");
        return lib().resolve("classes-" + version);
    }

    /** The class path of a server: the given jars or directories, followed by the jars of the distribution. */
    public String classPath(List<Path> first) {
        return classPath(first, lib());
    }

    private static String classPath(List<Path> first, Path lib) {
        try (Stream<Path> jars = Files.list(lib)) {
            Stream<String> rest =
                    jars.map(Path::toString).filter(jar -> jar.endsWith(".jar")).sorted();
            return Stream.concat(first.stream().map(Path::toString), rest)
                    .collect(Collectors.joining(java.io.File.pathSeparator));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + lib, e);
        }
    }
}
