package dev.store.server.nacos;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigInstance;
import dev.store.raft.Caller;
import dev.store.server.configuration.model.names.ConfigRequests;
import io.netty.util.NetUtil;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The application that reads or listens, as canary rules and the rollout status see it.
 *
 * @param application empty if the client has not named it
 * @param labels the labels that rules can select
 */
record ClientInstance(String application, String address, Map<String, String> labels) {
    /** The label by which a publication with a tag selects clients. */
    static final String TAG = "tag";

    /** The label of a connection, or the header of a request, with the client's tag. */
    static final String TAG_HEADER = "Vipserver-Tag";

    private static final String LABEL_PREFIX = "app_";
    private static final Pattern LABEL = Pattern.compile("[\\w.@/-]{1," + Limits.CONFIG_LABEL_NAME_CHARACTERS + "}");

    /** Takes the labels of a connection. One that no rule could name is left out. */
    static ClientInstance of(String address, Map<String, String> sent) {
        Map<String, String> labels = new TreeMap<>();
        sent.forEach((name, value) -> {
            String label = name.equals(TAG_HEADER)
                    ? TAG
                    : name.startsWith(LABEL_PREFIX) ? name.substring(LABEL_PREFIX.length()) : "";
            if (LABEL.matcher(label).matches()
                    && !value.isEmpty()
                    && value.length() <= Limits.CONFIG_LABEL_VALUE_CHARACTERS) {
                labels.put(label, value);
            }
        });
        ConfigRequests.labels(labels);
        String application = sent.getOrDefault("AppName", "");
        return new ClientInstance(
                application.isBlank() || application.equals("unknown")
                        ? ""
                        : Fields.name("AppName", application, Limits.DISCOVERY_NAME_CHARACTERS),
                address,
                Map.copyOf(labels));
    }

    /** The address that a client claims, if that is one; otherwise the address of its connection. */
    static String address(String claimed, String peer) {
        byte[] parsed = NetUtil.createByteArrayFromIpAddressString(claimed);
        return parsed == null ? peer : NetUtil.bytesToIpAddress(parsed);
    }

    ClientInstance withTag(String tag) {
        Map<String, String> tagged = new HashMap<>(labels);
        tagged.put(TAG, tag);
        return new ClientInstance(application, address, tagged);
    }

    /** The id is APPLICATION/ADDRESS, which survives a reconnection. The user stands in for an application without a name. */
    ConfigInstance describe(Caller caller) {
        String name =
                !application.isEmpty() ? application : caller.principal().isEmpty() ? Backend.VIA : caller.principal();
        return ConfigInstance.newBuilder()
                .setId(name + "/" + address)
                .setAddress(address)
                .putAllLabels(labels)
                .build();
    }
}
