package dev.store.server.zookeeper;

import dev.store.api.v1.Instance;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the name of a provider's node in Dubbo's interface-level registration. It is the percent-encoded form of
 * {@code protocol://user:password@host:port/path?name=value&…}, whose parts are not encoded again.
 */
final class DubboUrl {
    private static final Pattern URL = Pattern.compile(
            "(?<protocol>[a-z][a-z0-9+.-]*)://(?:[^/?]*@)?(?<host>[^/?@]+):(?<port>[1-9][0-9]{0,4})"
                    + "(?:/[^?]*)?(?:\\?(?<query>.*))?",
            Pattern.DOTALL);

    private DubboUrl() {}

    /** Translates the name of a node, or fails with {@code INVALID_ARGUMENT}. The registry still has to validate the result. */
    static Instance instance(String service, String name) {
        Matcher url = URL.matcher(decode(name));
        if (!url.matches()) {
            throw InstanceFields.invalid("the name is not a URL with a protocol, a host and a port");
        }
        Map<String, String> parameters = new TreeMap<>();
        String query = url.group("query");
        for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            parameters.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        Instance.Builder instance = InstanceFields.at(service, url.group("host"))
                .setDraining("false".equalsIgnoreCase(parameters.get("enabled"))
                        || Boolean.parseBoolean(parameters.get("disabled")));
        InstanceFields.addDubboPort(
                instance,
                url.group("protocol"),
                Integer.parseInt(url.group("port")),
                Boolean.parseBoolean(parameters.get("ssl-enabled")));
        InstanceFields.putMetadata(instance, parameters);
        InstanceFields.setWeight(instance, parameters.getOrDefault("weight", ""), 1);
        // The URL changes with each start of the provider. The id does not, so an operator's drain outlasts a restart.
        return instance.setId(Stream.of(
                                instance.getAddress(),
                                url.group("port"),
                                url.group("protocol"),
                                instance.getMetadataOrDefault("group", ""),
                                instance.getVersion())
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining(":")))
                .build();
    }

    private static String decode(String name) {
        try {
            return URLDecoder.decode(name, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw InstanceFields.invalid("the name is not percent-encoded");
        }
    }
}
