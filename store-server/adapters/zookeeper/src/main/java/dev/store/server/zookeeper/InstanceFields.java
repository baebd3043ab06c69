package dev.store.server.zookeeper;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.server.discovery.directory.HostAddress;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Sets the fields of an instance that {@link CuratorJson} and {@link DubboUrl} have in common. */
final class InstanceFields {
    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._:@-]{1," + Limits.DISCOVERY_NAME_CHARACTERS + "}");
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,10}");

    private static final Pattern SECRET_NAME =
            Pattern.compile("passw|pwd|token|secret|credential|authorization|key$", Pattern.CASE_INSENSITIVE);

    /** A credential inside a URL or a JSON text, which may be percent-encoded. */
    private static final Pattern SECRET_VALUE = Pattern.compile(
            "(password|token|secret|(access|api)[._-]?key)[\"=%]|://[^/@]*+@", Pattern.CASE_INSENSITIVE);

    private InstanceFields() {}

    /** The error for a registration that cannot be mirrored. The reason is logged, so it must not quote the data. */
    static StoreException invalid(String reason) {
        return new StoreException(ErrorCode.INVALID_ARGUMENT, reason);
    }

    /** Starts an instance. Neither format names a node, so the address does. */
    static Instance.Builder at(String service, String address) {
        if (!HostAddress.isUsable(address)) {
            throw invalid("the address is missing, or is neither a host name nor an IP address");
        }
        String canonical = Objects.requireNonNullElse(HostAddress.canonicalIp(address), address);
        return Instance.newBuilder().setService(service).setNode(canonical).setAddress(canonical);
    }

    /** Adds a port, unless the instance has one of that name or the number stands for no port. */
    static void addPort(Instance.Builder instance, String name, int number, String protocol) {
        if (number > 0
                && instance.getPortsList().stream()
                        .noneMatch(port -> port.getName().equals(name))) {
            instance.addPorts(Port.newBuilder().setName(name).setNumber(number).setProtocol(protocol));
        }
    }

    /** Adds a port that is named after its protocol in Dubbo. Triple is compatible with gRPC, so proxies use HTTP/2 for it. */
    static void addDubboPort(Instance.Builder instance, String name, int number, boolean tls) {
        String protocol = switch (name) {
            case "tri", "grpc" -> tls ? "grpcs" : "grpc";
            case "rest", "http" -> tls ? "https" : "http";
            default -> name;
        };
        addPort(instance, name, number, protocol);
    }

    /** Sets the weight, if the text is a number. Store has no weight 0, so such an instance drains. */
    static void setWeight(Instance.Builder instance, String weight, int scale) {
        if (NUMBER.matcher(weight).matches()) {
            long scaled = Long.parseLong(weight) * scale;
            if (scaled > 0) {
                instance.setWeight((int) Math.min(scaled, Limits.INSTANCE_WEIGHT));
            } else {
                instance.setDraining(true);
            }
        }
    }

    /** Copies the entries that fit Store's limits and do not look like credentials. Three of them also affect routing. */
    static void putMetadata(Instance.Builder instance, Map<String, String> entries) {
        entries.entrySet().stream()
                .filter(entry -> isPublishable(entry.getKey(), entry.getValue()))
                .limit(Limits.INSTANCE_METADATA)
                .forEach(entry -> instance.putMetadata(entry.getKey(), entry.getValue()));
        String version = entries.getOrDefault("version", "");
        instance.setVersion(isText(version, Limits.DISCOVERY_NAME_CHARACTERS) ? version : "")
                .setZone(zone(entries.getOrDefault("zone", "")))
                .setRegion(zone(entries.getOrDefault("region", "")));
    }

    private static boolean isPublishable(String name, String value) {
        return !name.isEmpty()
                && isText(name, Limits.DISCOVERY_NAME_CHARACTERS)
                && isText(value, Limits.METADATA_VALUE_CHARACTERS)
                && !SECRET_NAME.matcher(name).find()
                && !SECRET_VALUE.matcher(value).find();
    }

    /** JSON can escape half of a surrogate pair, which protobuf cannot store. */
    private static boolean isText(String text, int maxLength) {
        return text.length() <= maxLength
                && text.codePoints()
                        .noneMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE);
    }

    private static String zone(String text) {
        return ZONE.matcher(text).matches() ? text : "";
    }
}
