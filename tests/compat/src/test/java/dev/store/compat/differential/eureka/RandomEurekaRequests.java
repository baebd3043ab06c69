package dev.store.compat.differential.eureka;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates random requests on a few applications and ids, so that they often affect earlier state. It avoids the known
 * differences that {@code differences.txt} lists.
 */
final class RandomEurekaRequests {
    private static final List<String> APPLICATIONS = List.of("RANDOM-A", "RANDOM-B");

    private static final List<String> STATUSES = List.of("UP", "UP", "DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN");
    private static final List<String> VIPS = List.of("vip-a", "vip-b", "VIP-A", "vip-a,vip-b", "vip-a, vip-b");
    private static final List<String> KEYS = List.of("zone", "version", "a_b", "eureka.status", "two words", "größe");
    private static final List<String> VALUES = List.of("a", "", "b c", "1.10", "<&>", "ü+%");

    private final Random random;

    RandomEurekaRequests(long seed) {
        random = new Random(seed);
    }

    EurekaRequest next() {
        String application = pick(APPLICATIONS);
        // Eureka shares overrides among equal ids of different applications.
        String id = application + pick(List.of("-1", ":two words#2"));
        String path = "apps/" + application + "/" + EurekaRequest.encode(id);
        EurekaRequest request = switch (random.nextInt(14)) {
            case 0, 1, 2 -> json(application, id);
            case 3 -> xml(application, id);
            case 4, 5 -> EurekaRequest.put(path + "?status=" + pick(STATUSES) + dirtyParameter());
            case 6, 7 -> EurekaRequest.put(path + "/status?value=" + pick(STATUSES) + dirtyParameter());
            case 8 -> EurekaRequest.delete(path + "/status?value=" + pick(STATUSES) + dirtyParameter());
            case 9 ->
                EurekaRequest.put(path + "/metadata?" + EurekaRequest.encode(pick(KEYS)) + "="
                        + EurekaRequest.encode(pick(VALUES)));
            case 10 -> EurekaRequest.delete(path);
            case 11 -> EurekaRequest.get(pick(List.of(path, "instances/" + EurekaRequest.encode(id))));
            default -> EurekaRequest.get(pick(List.of("vips/", "svips/")) + EurekaRequest.encode(pick(VIPS)));
        };
        // In the XML of a single instance, Eureka shows some statuses as DOWN.
        if (request.path().contains("vips/") && random.nextBoolean()) {
            request = request.acceptingXml();
        } else if (random.nextInt(20) == 0) {
            request = EurekaRequest.get(pick(List.of("apps", "apps/" + application)))
                    .acceptingXml();
        }
        return random.nextInt(8) == 0 ? request.replicated() : request;
    }

    private EurekaRequest json(String application, String id) {
        List<String> fields = new ArrayList<>(List.of("'instanceId':'" + id + "'"));
        maybe(fields, 2, "'hostName':'" + pick(List.of("one", "two.example.com")) + "'");
        maybe(fields, 3, "'ipAddr':'" + pick(List.of("127.0.0.3", "::1")) + "'");
        maybe(fields, 2, "'status':'" + pick(STATUSES) + "'");
        maybe(fields, 6, "'" + pick(List.of("overriddenStatus", "overriddenstatus")) + "':'" + pick(STATUSES) + "'");
        maybe(fields, 2, "'port':{'$':" + random.nextInt(3) + ",'@enabled':" + random.nextBoolean() + "}");
        maybe(fields, 2, "'securePort':{'$':'443','@enabled':'" + random.nextBoolean() + "'}");
        maybe(fields, 2, "'vipAddress':'" + pick(VIPS) + "'");
        maybe(fields, 2, "'secureVipAddress':'" + pick(VIPS) + "'");
        maybe(fields, 2, "'metadata':{'" + pick(KEYS) + "':'" + pick(VALUES) + "'}");
        maybe(
                fields,
                4,
                "'" + pick(List.of("asgName", "sid", "appGroupName", "homePageUrl")) + "':'" + pick(VALUES) + "'");
        if (random.nextInt(12) > 0) {
            fields.add("'lastDirtyTimestamp':'" + dirty() + "'");
        }
        return EurekaRequest.register(application, String.join(",", fields));
    }

    private EurekaRequest xml(String application, String id) {
        List<String> elements = new ArrayList<>(List.of("<lastDirtyTimestamp>" + dirty() + "</lastDirtyTimestamp>"));
        maybe(elements, 2, "<status>" + pick(STATUSES) + "</status>");
        maybe(elements, 6, "<overriddenstatus>" + pick(STATUSES) + "</overriddenstatus>");
        maybe(elements, 2, "<port" + enabled() + ">80</port>");
        maybe(elements, 2, "<securePort" + enabled() + ">443</securePort>");
        maybe(elements, 2, "<vipAddress>" + pick(VIPS) + "</vipAddress>");
        maybe(elements, 2, "<metadata><a__b> x </a__b><zone>z</zone></metadata>");
        return EurekaRequest.registerXml(application, id, String.join("", elements));
    }

    private String enabled() {
        return pick(List.of("", " enabled=\"true\"", " enabled=\"false\"", " enabled=\"yes\""));
    }

    private String dirtyParameter() {
        return random.nextBoolean() ? "" : "&lastDirtyTimestamp=" + dirty();
    }

    private int dirty() {
        return 100 + random.nextInt(3);
    }

    private void maybe(List<String> parts, int oneIn, String part) {
        if (random.nextInt(oneIn) == 0) {
            parts.add(part);
        }
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
