package dev.store.compat.differential.eureka;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * A request to Eureka's REST interface. It accepts JSON unless a header says otherwise.
 *
 * @param path below {@code /eureka/}, percent-encoded
 */
record EurekaRequest(String method, String path, String body, Map<String, String> headers) {
    static final String JSON = "application/json";
    static final String XML = "application/xml";

    static EurekaRequest of(String method, String path) {
        return new EurekaRequest(method, path, "", Map.of("Accept", JSON));
    }

    static EurekaRequest get(String path) {
        return of("GET", path);
    }

    static EurekaRequest put(String path) {
        return of("PUT", path);
    }

    static EurekaRequest delete(String path) {
        return of("DELETE", path);
    }

    /**
     * A registration in JSON, by default of the id {@code APP-1} on {@code host}.
     *
     * @param fields JSON members that replace the defaults, with single quotes for double ones
     */
    static EurekaRequest register(String application, String fields) {
        JsonObject instance =
                JsonParser.parseString("""
                        {'instanceId':'%s-1','hostName':'host','app':'%s','ipAddr':'127.0.0.2','leaseInfo':{'durationInSecs':3600},
                        'dataCenterInfo':{'@class':'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo','name':'MyOwn'}}""".formatted(application, application)).getAsJsonObject();
        JsonParser.parseString("{" + fields + "}").getAsJsonObject().asMap().forEach(instance::add);
        return post(application, "{\"instance\":" + instance + "}", JSON);
    }

    /** A registration in XML, with the elements that follow the required ones. */
    static EurekaRequest registerXml(String application, String id, String elements) {
        String required = ("<instanceId>%s</instanceId><hostName>host</hostName><app>%s</app><ipAddr>127.0.0.2</ipAddr>"
                        + "<dataCenterInfo><name>MyOwn</name></dataCenterInfo><leaseInfo><durationInSecs>3600</durationInSecs></leaseInfo>")
                .formatted(id, application);
        return post(application, "<instance>" + required + elements + "</instance>", XML);
    }

    static EurekaRequest post(String application, String body, String type) {
        return new EurekaRequest(
                "POST", "apps/" + encode(application), body, Map.of("Accept", JSON, "Content-Type", type));
    }

    static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    EurekaRequest with(String header, String value) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put(header, value);
        return new EurekaRequest(method, path, body, all);
    }

    EurekaRequest acceptingXml() {
        return with("Accept", XML);
    }

    /** The request as a Eureka server forwards it to its peers. */
    EurekaRequest replicated() {
        return with("x-netflix-discovery-replication", "true");
    }
}
