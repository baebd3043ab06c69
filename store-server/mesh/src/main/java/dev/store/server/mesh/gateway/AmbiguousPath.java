package dev.store.server.mesh.gateway;

import com.google.re2j.Pattern;
import dev.store.api.text.RegexText;
import dev.store.api.traffic.RequestPaths;
import java.util.List;
import java.util.stream.Stream;

/**
 * The paths that meet a route's condition only after their slashes are merged. A gateway with {@code keepDoubleSlashes} refuses them,
 * because {@code //admin} would skip the checks of the route for {@code /admin}, and many services treat both alike.
 *
 * @param written a regular expression for the paths that meet the condition
 * @param merged the same with any number of slashes in place of each
 */
public record AmbiguousPath(String written, String merged) {
    /** One for each {@code path} and {@code pathPrefix} of a route; none if the gateway merges slashes. */
    public static List<AmbiguousPath> of(EffectiveRoute route) {
        return !route.gateway().getKeepDoubleSlashes()
                ? List.of()
                : route.route().getMatchesList().stream()
                        .flatMap(match ->
                                Stream.concat(regexes(match.getPath(), false), regexes(match.getPathPrefix(), true)))
                        .distinct()
                        .map(regex -> new AmbiguousPath(regex, regex.replace("/", "/+")))
                        .toList();
    }

    private static Stream<String> regexes(String path, boolean prefix) {
        return path.isEmpty()
                ? Stream.empty()
                : RequestPaths.spellings(path, prefix).stream()
                        .map(spelling -> Pattern.quote(spelling) + (prefix ? ".*" : ""));
    }

    /** Whether a normalized path is one of these. */
    public boolean matches(String path) {
        return RegexText.matches(RegexText.compileBriefly(merged), path)
                && !RegexText.matches(RegexText.compileBriefly(written), path);
    }
}
