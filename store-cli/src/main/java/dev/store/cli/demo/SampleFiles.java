package dev.store.cli.demo;

import com.google.gson.Gson;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Reads the sample data from the YAML resources of this package. */
final class SampleFiles {
    private SampleFiles() {}

    /** Reads a list whose items have the fields of a record. */
    static <T> List<T> read(String file, Class<T[]> type) {
        try (InputStream in = Objects.requireNonNull(SampleFiles.class.getResourceAsStream(file), file)) {
            Object items = new Load(LoadSettings.builder().build()).loadFromInputStream(in);
            Gson gson = new Gson();
            return List.of(gson.fromJson(gson.toJsonTree(items), type));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
