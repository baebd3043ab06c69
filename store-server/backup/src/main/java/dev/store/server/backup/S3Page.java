package dev.store.server.backup;

import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One page of a bucket's listing. An older server ignores the request for version 2 of ListObjects, so the response decides how the
 * listing continues: with a continuation token, or after a marker.
 *
 * @param sizes the size of each child by its name; 0 for a directory
 * @param next the query parameters of the next page; empty on the last page
 */
record S3Page(Map<String, Long> sizes, Map<String, String> next) {

    static final Map<String, String> FIRST = Map.of("list-type", "2");
    static final Map<String, String> FIRST_OF_VERSION_1 = Map.of();

    /**
     * Parses a response.
     *
     * @param position the query parameters that selected this page
     * @param failed the start of an error message
     */
    static S3Page parse(String text, String parent, Map<String, String> position, String failed) throws IOException {
        S3Page page;
        try {
            page = read(XmlElement.parse(text), parent, position);
        } catch (RuntimeException e) {
            throw new IOException(
                    failed + "the response is cut short, or the server did not respond like an S3 server;"
                            + " check backup.s3-endpoint and backup.s3-url-style",
                    e);
        }
        if (!page.next.isEmpty() && page.next.equals(position)) {
            throw new Target.Refused(failed + "the server returns the same page again");
        }
        return page;
    }

    private static S3Page read(XmlElement result, String parent, Map<String, String> position) {
        NavigableMap<String, Long> sizes = new TreeMap<>();
        for (XmlElement object : result.childrenWithName("Contents")) {
            sizes.put(name(object.content("Key"), parent), Long.parseLong(object.content("Size")));
        }
        for (XmlElement directories : result.childrenWithName("CommonPrefixes")) {
            directories.childrenWithName("Prefix").forEach(child -> sizes.put(name(child.content(), parent), 0L));
        }
        Map<String, String> next = Map.of();
        if (result.content("IsTruncated").strip().equalsIgnoreCase("true")) {
            String token = optional(result, "NextContinuationToken");
            String marker = optional(result, "NextMarker");
            next = token.isEmpty()
                    ? Map.of("marker", marker.isEmpty() ? parent + sizes.lastKey() : marker)
                    : Map.of("list-type", "2", "continuation-token", token);
        }
        // A directory that ended the previous page can start this one, because its objects sort after the marker.
        sizes.keySet().removeIf(name -> name.endsWith("/") && (parent + name).equals(position.get("marker")));
        return new S3Page(sizes, next);
    }

    private static String name(String key, String parent) {
        if (!key.startsWith(parent)) {
            throw new IllegalArgumentException("a key lacks the requested prefix");
        }
        return key.substring(parent.length());
    }

    private static String optional(XmlElement parent, String name) {
        List<XmlElement> found = parent.childrenWithName(name);
        return found.isEmpty() ? "" : found.get(0).content();
    }
}
