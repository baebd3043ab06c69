package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares the table of retries with the file that all clients follow. */
class RetryTableTest {
    @Test
    void everyCodeHasTheActionsOfTheSharedFile() throws IOException {
        Map<String, List<String>> rows = new HashMap<>();
        for (String line : Files.readAllLines(Path.of("../clients/cases/retries.tsv"))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                List<String> cells = List.of(line.split("\t", -1));
                rows.put(cells.get(0), cells.subList(1, cells.size()));
            }
        }
        List<String> others = rows.remove("*");

        for (ErrorCode code : ErrorCode.values()) {
            List<String> row = rows.remove(code.name());
            assertThat(Arrays.stream(RetryTable.values())
                            .map(column -> column.after(code).name().toLowerCase(Locale.ROOT)))
                    .as("%s", code)
                    .isEqualTo(row == null ? others : row);
        }
        assertThat(rows).as("rows of unknown codes").isEmpty();
    }

    @Test
    void aCallRetriesTheCodesThatAreDocumentedAsRetryable() {
        assertThat(ErrorCode.values()).allMatch(code -> RetryTable.CALL.retries(code) == code.retryable());
    }
}
