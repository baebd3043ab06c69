package dev.store.server.configuration.delivery;

import dev.store.api.Limits;
import dev.store.server.configuration.content.reference.EntryResolver.Use;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * The format of {@code ConfigEntry.resolution}: for each used entry, in the order of first use, a checksum of its name and
 * its version, as in {@code 1f0c9a7e:3,52be01d4:12}. A failed resolution starts with {@code !}.
 *
 * <p>The outer version determines the first used name, and each used version determines the next name. Version numbers
 * are never reused, so equal ids mean equal content even if checksums collide. Because an id spells out its versions, a
 * member can interpret the acknowledgement of a delivery that another member made.
 */
final class ResolutionIds {
    private static final String FAILED = "!";
    private static final Pattern PART = Pattern.compile("([0-9a-f]{8}):([0-9]{1,18})");

    private ResolutionIds() {}

    static String of(List<Use> uses, boolean failed) {
        return uses.stream()
                .map(use -> checksum(use.name()) + ":" + use.version())
                .collect(Collectors.joining(",", failed ? FAILED : "", ""));
    }

    static boolean isFailed(String id) {
        return id.startsWith(FAILED);
    }

    /** The versions that an id has for these entries. It may come from a client, so anything else in it is ignored. */
    static Map<EntryName, Long> versions(String id, Collection<EntryName> names) {
        Map<String, Long> parts = new HashMap<>();
        for (Matcher part = PART.matcher(id); part.find(); ) {
            parts.put(part.group(1), Long.valueOf(part.group(2)));
        }
        Map<EntryName, Long> versions = new HashMap<>();
        for (EntryName name : names) {
            Long version = parts.get(checksum(name));
            if (version != null) {
                versions.put(name, version);
            }
        }
        return Map.copyOf(versions);
    }

    static void validate(String field, String id) {
        if (id.length() > Limits.CONFIG_RESOLUTION_CHARACTERS) {
            throw ConfigRequests.tooLarge(field, id.length() + " characters", Limits.CONFIG_RESOLUTION_CHARACTERS);
        }
    }

    private static String checksum(EntryName name) {
        CRC32C crc = new CRC32C();
        crc.update(name.toString().getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
