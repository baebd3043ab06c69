package dev.store.server.nacos;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableList;
import dev.store.server.kernel.admission.WorkClass;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes of the HTTP API, by their method and their path below {@code /nacos/}. */
enum HttpRoute {
    LOGIN(WorkClass.ADMINISTRATION, "POST v1/auth/login", "POST v1/auth/users/login", "POST v3/auth/user/login"),
    STATUS(WorkClass.ADMINISTRATION, "GET v1/ns/operator/metrics"),
    REGISTER(WorkClass.REGISTRATION, "POST v1/ns/instance", "POST v2/ns/instance"),
    /** Also the heartbeat of version 3. */
    REGISTER_OR_BEAT(WorkClass.HEARTBEAT, "POST v3/client/ns/instance"),
    DEREGISTER(
            WorkClass.ADMINISTRATION, "DELETE v1/ns/instance", "DELETE v2/ns/instance", "DELETE v3/client/ns/instance"),
    UPDATE_INSTANCE(WorkClass.CHANGE, "PUT v1/ns/instance", "PUT v2/ns/instance"),
    GET_INSTANCE(WorkClass.CHANGE, "GET v1/ns/instance", "GET v2/ns/instance"),
    BEAT(WorkClass.HEARTBEAT, "PUT v1/ns/instance/beat", "PUT v2/ns/instance/beat"),
    LIST_INSTANCES(
            WorkClass.CHANGE, "GET v1/ns/instance/list", "GET v2/ns/instance/list", "GET v3/client/ns/instance/list"),
    LIST_SERVICES(WorkClass.CHANGE, "GET v1/ns/service/list", "GET v2/ns/service/list"),
    GET_CONFIG(WorkClass.CHANGE, "GET v1/cs/configs", "GET v2/cs/config", "GET v3/client/cs/config"),
    PUBLISH(WorkClass.CHANGE, "POST v1/cs/configs", "POST v2/cs/config"),
    REMOVE(WorkClass.CHANGE, "DELETE v1/cs/configs", "DELETE v2/cs/config"),
    LISTEN(WorkClass.SUBSCRIPTION, "POST v1/cs/configs/listener");

    private static final Map<String, HttpRoute> ALL = Stream.of(values())
            .flatMap(route -> route.requests.stream().map(request -> Map.entry(request, route)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private final WorkClass work;
    private final ImmutableList<String> requests;

    HttpRoute(WorkClass work, String... requests) {
        this.work = work;
        this.requests = ImmutableList.copyOf(requests);
    }

    static @Nullable HttpRoute of(String method, String path) {
        return ALL.get(method + " " + CharMatcher.is('/').trimFrom(path));
    }

    WorkClass work() {
        return work;
    }
}
