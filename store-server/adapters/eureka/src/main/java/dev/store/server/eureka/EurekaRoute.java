package dev.store.server.eureka;

import com.linecorp.armeria.common.HttpMethod;
import dev.store.server.kernel.admission.WorkClass;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * The Eureka operation that an HTTP method and path select.
 *
 * @param name the application, virtual address or id in the second segment; empty if there is none
 * @param id the instance in the third segment; empty if there is none
 */
record EurekaRoute(Operation operation, String name, String id) {
    private static final String VERSION = "v2/";

    /** A literal segment comes before the wildcard that would also match it. */
    enum Operation {
        GET_ALL("GET", "apps"),
        GET_DELTA("GET", "apps/delta"),
        GET_APPLICATION("GET", "apps/*"),
        GET_INSTANCE("GET", "apps/*/*"),
        GET_BY_ID("GET", "instances/*"),
        GET_VIP("GET", "vips/*"),
        GET_SECURE_VIP("GET", "svips/*"),
        REGISTER("POST", "apps/*", WorkClass.REGISTRATION),
        RENEW("PUT", "apps/*/*", WorkClass.HEARTBEAT),
        CANCEL("DELETE", "apps/*/*", WorkClass.ADMINISTRATION),
        SET_OVERRIDE("PUT", "apps/*/*/status"),
        REMOVE_OVERRIDE("DELETE", "apps/*/*/status", WorkClass.ADMINISTRATION),
        ADD_METADATA("PUT", "apps/*/*/metadata");

        private final String method;
        private final WorkClass work;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
        private final List<String> pattern;

        Operation(String method, String pattern) {
            this(method, pattern, WorkClass.CHANGE);
        }

        Operation(String method, String pattern, WorkClass work) {
            this.work = work;
            this.method = method;
            this.pattern = List.of(pattern.split("/", -1));
        }

        private boolean matches(List<String> segments) {
            boolean matches = segments.size() == pattern.size();
            for (int i = 0; matches && i < segments.size(); i++) {
                matches = pattern.get(i).equals("*") || pattern.get(i).equals(segments.get(i));
            }
            return matches;
        }
    }

    /**
     * Finds the operation of a request.
     *
     * @param path the path below {@code /eureka/}, still percent-encoded, because an id may contain a slash
     */
    static EurekaRoute of(HttpMethod method, String path) {
        List<String> segments = Stream.of(
                        (path.startsWith(VERSION) ? path.substring(VERSION.length()) : path).split("/"))
                .map(segment -> URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8))
                .toList();
        String wanted = method == HttpMethod.HEAD ? "GET" : method.name();
        boolean pathExists = false;
        for (Operation operation : Operation.values()) {
            if (operation.matches(segments)) {
                pathExists = true;
                if (operation.method.equals(wanted)) {
                    return new EurekaRoute(operation, segment(segments, 1), segment(segments, 2));
                }
            }
        }
        throw pathExists ? new EurekaException(405, "method " + method + " not allowed") : EurekaException.notFound();
    }

    private static String segment(List<String> segments, int index) {
        return index < segments.size() ? segments.get(index) : "";
    }

    WorkClass work() {
        return operation.work;
    }

    boolean isRead() {
        return operation.method.equals("GET");
    }
}
