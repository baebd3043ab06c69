package dev.store.server.dns;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.store.api.v1.Instance;
import org.xbill.DNS.Type;

/** Consul's tagged addresses {@code lan_ipv4} and {@code lan_ipv6}, which give a node or service an address in each family. */
final class TaggedAddresses {
    private static final String FIELD = "consul.taggedAddresses";
    private static final ObjectMapper JSON = new ObjectMapper();

    private TaggedAddresses() {}

    /** The tagged address for a query type, else the fallback. As in Consul, types other than A and AAAA prefer IPv6. */
    static String choose(Instance instance, int type, String fallback) {
        String json = instance.getAdapterFieldsOrDefault(FIELD, "");
        if (json.isEmpty()) {
            return fallback;
        }
        try {
            JsonNode tagged = JSON.readTree(json);
            String ipv6 = type == Type.A ? "" : address(tagged.path("lan_ipv6"));
            String ipv4 = type == Type.AAAA ? "" : address(tagged.path("lan_ipv4"));
            return !ipv6.isEmpty() ? ipv6 : !ipv4.isEmpty() ? ipv4 : fallback;
        } catch (JsonProcessingException e) {
            // A gRPC client can write any text into the field.
            return fallback;
        }
    }

    /** The tagged address of a node is a string, and that of a service is an object. */
    private static String address(JsonNode tagged) {
        return (tagged.isObject() ? tagged.path("Address") : tagged).asText("");
    }
}
