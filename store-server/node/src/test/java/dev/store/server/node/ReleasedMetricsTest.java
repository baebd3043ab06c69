package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.released.ReleasedLists;
import dev.store.server.testing.OneNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that alerts and dashboards that were written for a released commit keep finding their metrics and labels. */
class ReleasedMetricsTest extends OneNode {
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    @Test
    void everyReleasedMetricKeepsItsNameTypeAndLabels() throws Exception {
        assertThat(ReleasedLists.missing("metrics.txt", describe(scrape()))).isEmpty();
    }

    @Test
    void theManualListsEveryMetricWithItsType() throws Exception {
        String manual = Files.readString(Path.of("../../docs/reference/metrics.md"));

        assertThat(scrape().lines().filter(line -> line.matches("# TYPE (?!jvm_|process_).*")))
                .isNotEmpty()
                .allSatisfy(
                        line -> assertThat(manual).contains(line.replaceFirst("# TYPE (.+) (.+)", "| `$1` | $2 |")));
    }

    private String scrape() throws Exception {
        // The metrics of calls appear with the first call.
        node().kv()
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(name())))
                        .build());
        URI address = URI.create("http://" + node().clientEndpoint() + "/metrics");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString())
                .body();
    }

    private static Set<String> describe(String page) {
        Set<String> lines = new TreeSet<>();
        page.lines().forEach(line -> {
            if (line.startsWith("# TYPE ")) {
                lines.add(line.substring("# TYPE ".length()));
            } else if (!line.startsWith("#")) {
                LABEL.matcher(line)
                        .results()
                        .forEach(label -> lines.add(line.substring(0, line.indexOf('{')) + " label " + label.group(1)));
            }
        });
        return lines;
    }
}
