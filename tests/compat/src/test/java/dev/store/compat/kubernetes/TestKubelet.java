package dev.store.compat.kubernetes;

import com.google.gson.Gson;
import dev.store.compat.clients.KubeApiServer;
import java.util.Map;

/** Plays the scheduler and the kubelet: binds pods to made-up nodes and reports their status. No container runs. */
final class TestKubelet {
    private final KubeApiServer api;

    TestKubelet(KubeApiServer api) {
        this.api = api;
    }

    /** Creates and starts a pod whose port {@code http} is 8080. */
    void runPod(String namespace, String name, Map<String, String> labels, String ip, String zone) {
        api.create("/api/v1/namespaces/" + namespace + "/pods", """
                {"metadata": {"name": "%s", "labels": %s},
                 "spec": {"containers": [{"name": "app", "image": "app", "ports": [{"name": "http", "containerPort": 8080}]}]}}
                """.formatted(name, new Gson().toJson(labels)));
        start(namespace, name, ip, zone);
    }

    /** Binds a pod to the node {@code node-ZONE}, and reports it as running and ready. */
    void start(String namespace, String pod, String ip, String zone) {
        String node = "node-" + zone;
        api.apply("/api/v1/nodes/" + node, """
                {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "%s", "labels": {"topology.kubernetes.io/zone": "%s"}}}
                """.formatted(node, zone));
        api.create(path(namespace, pod) + "/binding", """
                {"metadata": {"name": "%s"}, "target": {"kind": "Node", "name": "%s"}}
                """.formatted(pod, node));
        api.patch(path(namespace, pod) + "/status", """
                {"status": {"phase": "Running", "podIP": "%s", "podIPs": [{"ip": "%s"}],
                  "conditions": [{"type": "Ready", "status": "True"}]}}
                """.formatted(ip, ip));
    }

    void setReady(String namespace, String pod, boolean ready) {
        api.patch(path(namespace, pod) + "/status", """
                {"status": {"conditions": [{"type": "Ready", "status": "%s"}]}}
                """.formatted(ready ? "True" : "False"));
    }

    /** Starts a graceful deletion. The pod is terminating until {@link #remove} is called. */
    void terminate(String namespace, String pod) {
        KubeApiServer.parse(api.delete(path(namespace, pod)));
    }

    void remove(String namespace, String pod) {
        KubeApiServer.parse(api.delete(path(namespace, pod) + "?gracePeriodSeconds=0"));
    }

    private static String path(String namespace, String pod) {
        return "/api/v1/namespaces/" + namespace + "/pods/" + pod;
    }
}
