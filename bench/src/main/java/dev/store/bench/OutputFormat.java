package dev.store.bench;

import dev.store.bench.stats.Json;
import dev.store.bench.stats.Measurement;
import dev.store.bench.stats.MeasurementTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The output format of {@code bench run}. */
enum OutputFormat {
    TABLE {
        @Override
        String write(List<Measurement> measurements, Map<String, Object> facts) {
            return MeasurementTable.of(measurements);
        }
    },
    JSON {
        @Override
        String write(List<Measurement> measurements, Map<String, Object> facts) {
            Map<String, Object> all = new LinkedHashMap<>(facts);
            all.put(
                    "measurements",
                    measurements.stream().map(Measurement::asMap).toList());
            return Json.of(all);
        }
    };

    abstract String write(List<Measurement> measurements, Map<String, Object> facts);

    static OutputFormat of(String name) {
        return switch (name) {
            case "table" -> TABLE;
            case "json" -> JSON;
            default -> throw new IllegalArgumentException("output: \"" + name + "\" (expected: table or json)");
        };
    }
}
