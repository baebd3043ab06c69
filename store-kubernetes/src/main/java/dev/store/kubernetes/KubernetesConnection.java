package dev.store.kubernetes;

import com.google.common.base.Throwables;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Creates the Kubernetes client from a kubeconfig file or the pod's service account. */
final class KubernetesConnection {
    private static final int WATCH_RECONNECT_MILLIS = 200;

    private KubernetesConnection() {}

    static KubernetesClient open(@Nullable Path kubeconfig) {
        if (kubeconfig != null && !(Files.isRegularFile(kubeconfig) && Files.isReadable(kubeconfig))) {
            throw new IllegalArgumentException("--kubeconfig: " + kubeconfig + " (expected: a readable file)");
        }
        Config config = read(kubeconfig);
        boolean inPod = kubeconfig == null && System.getenv("KUBERNETES_SERVICE_HOST") != null;
        if (config.getCurrentContext() == null && !inPod) {
            throw new IllegalArgumentException(
                    "no Kubernetes cluster is configured; pass --kubeconfig with a file that has a current context");
        }
        config.setWatchReconnectInterval(WATCH_RECONNECT_MILLIS);
        // Further retries go through the work queue, where they do not occupy a worker.
        config.setRequestRetryBackoffLimit(1);
        config.setUserAgent(Ownership.MANAGER);
        try {
            return new KubernetesClientBuilder().withConfig(config).build();
        } catch (KubernetesClientException e) {
            throw new IllegalArgumentException(
                    "cannot load the Kubernetes credentials: " + Throwables.getRootCause(e), e);
        }
    }

    private static Config read(@Nullable Path kubeconfig) {
        try {
            return kubeconfig == null ? Config.autoConfigure(null) : Config.fromKubeconfig(kubeconfig.toFile());
        } catch (RuntimeException e) {
            // The parser's message quotes the file, which holds credentials.
            throw new IllegalArgumentException(
                    "the kubeconfig file is invalid; check it with `kubectl config view`", e);
        }
    }
}
