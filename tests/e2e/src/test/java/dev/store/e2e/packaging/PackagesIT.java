package dev.store.e2e.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs and uses each package. The scenarios are the scripts in {@code src/test/resources/packaging}. They need root, and
 * run on a throwaway copy of this machine's root file system.
 */
class PackagesIT {
    private static final Path SCRIPTS = Path.of("src/test/resources/packaging").toAbsolutePath();

    private final Distribution distribution = Distribution.find();

    @TempDir
    Path directory;

    @Test
    void theTarballRunsReadOnlyAsAnOrdinaryUserOnARuntimeWithoutCompiler() {
        run("tarball.sh", distribution.tarball());
    }

    @Test
    void theDebianPackageSurvivesUpgradeRemovalAndPurge() {
        run("debian.sh", distribution.debianPackage());
    }

    @Test
    void theStepsOfTheDockerfileGiveANodeThatRunsOnAReadOnlyRoot() {
        run("image.sh", distribution.tarball());
    }

    private void run(String scenario, Path artifact) {
        Map<String, String> environment =
                Map.of("SCRIPTS", SCRIPTS.toString(), "SCENARIO", scenario, "PACKAGE", artifact.toString());

        StoreCommand.Result result = new StoreCommand(distribution, directory, environment)
                .shell("exec bash \"$SCRIPTS/sandbox.sh\" \"$SCENARIO\" \"$PACKAGE\"", Duration.ofMinutes(10));

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).endsWith("passed\n");
    }

    @Test
    void theChecksumsCoverEveryArtifact() {
        Path packages = distribution.layout().resolveSibling("packages");

        StoreCommand.Result result = new StoreCommand(distribution, directory, Map.of("PACKAGES", packages.toString()))
                .shell("cd \"$PACKAGES\" && sha256sum --check --strict SHA256SUMS");

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(packages.toFile().list((parent, name) -> !name.equals("SHA256SUMS")))
                .hasSize(4)
                .allSatisfy(name -> assertThat(result.output()).contains(name + ": OK"));
    }

    @Test
    void theTarballHoldsEachJarOnce() {
        StoreCommand.Result listing = new StoreCommand(
                        distribution,
                        directory,
                        Map.of("TARBALL", distribution.tarball().toString()))
                .shell("tar -tvzf \"$TARBALL\"");

        assertThat(listing.output().lines())
                .filteredOn(line -> line.startsWith("-") && line.endsWith(".jar"))
                .map(line -> line.substring(line.lastIndexOf('/')))
                .isNotEmpty()
                .doesNotHaveDuplicates();
        assertThat(distribution.tarball().toFile().length()).isLessThan(115_000_000);
    }

    /** Earlier tests may have left class archives in the layout. They are valid only on this machine. */
    @Test
    void noPackageHoldsAClassArchive() {
        Map<String, String> packages = Map.of(
                "TARBALL",
                distribution.tarball().toString(),
                "DEB",
                distribution.debianPackage().toString());

        StoreCommand.Result listing = new StoreCommand(distribution, directory, packages)
                .shell("tar -tzf \"$TARBALL\" && dpkg-deb -c \"$DEB\"");

        assertThat(listing.exitCode()).as(listing.output()).isZero();
        assertThat(listing.output()).contains("/lib/server/").doesNotContain("/classes-");
    }

    @Test
    void theSbomNamesExactlyTheBundledJars() throws IOException {
        try (Stream<Path> files = Files.walk(distribution.layout().resolve("lib"))) {
            Set<String> bundled = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .collect(Collectors.toSet());

            assertThat(components())
                    .filteredOn(component -> !isConsoleLibrary(component))
                    .map(PackagesIT::jarName)
                    .containsExactlyInAnyOrderElementsOf(bundled);
        }
    }

    /** If this fails for a new library, add its license text to {@code store-dist/src/licenses} and to the map here. */
    @Test
    void everyLibraryWhoseLicenseRequiresItComesWithTheText() throws IOException {
        Map<String, String> addedTexts = Map.of(
                "ch.qos.logback", "EPL-2.0.txt",
                "com.google.protobuf", "protobuf.txt",
                "com.google.re2j", "re2j.txt",
                "org.bouncycastle", "bouncycastle.txt",
                "org.codehaus.mojo", "animal-sniffer.txt",
                "org.ow2.asm", "asm.txt");
        Path licenses = distribution.layout().resolve("licenses");
        String list = Files.readString(licenses.resolve("THIRD-PARTY.txt"));

        assertThat(components())
                .filteredOn(component -> !text(component, "group").equals("dev.store"))
                .isNotEmpty()
                .allSatisfy(component -> {
                    String name = text(component, "name");
                    String version = text(component, "version");
                    assertThat(list).contains(":" + name + ":" + version + "\n    License: ");
                    if (!component.get("licenses").toString().matches(".*\"(Apache-2.0|CC0-1.0|MIT-0)\".*")) {
                        String extracted = isConsoleLibrary(component) ? "console-" + name : name + "-" + version;
                        assertThat(licenses.resolve(addedTexts.getOrDefault(text(component, "group"), extracted)))
                                .exists();
                    }
                });
    }

    private List<JsonObject> components() throws IOException {
        String sbom = Files.readString(distribution.layout().resolve("licenses/sbom.cdx.json"));
        return JsonParser.parseString(sbom).getAsJsonObject().getAsJsonArray("components").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static String jarName(JsonObject component) {
        Matcher classifier = Pattern.compile("classifier=([^&]+)").matcher(text(component, "purl"));
        return text(component, "name") + "-" + text(component, "version")
                + (classifier.find() ? "-" + classifier.group(1) : "") + ".jar";
    }

    /** The web console's libraries are unpacked into the server's jar. */
    private static boolean isConsoleLibrary(JsonObject component) {
        return text(component, "group").matches("org\\.(mvnpm|webjars).*");
    }

    private static String text(JsonObject component, String field) {
        return component.get(field).getAsString();
    }
}
