package dev.store.kubernetes;

import com.google.common.base.Throwables;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A Kubernetes client with connections of its own, configured by a kubeconfig file or the pod's service account. */
final class KubernetesConnection implements AutoCloseable {
    private static final int WATCH_RECONNECT_MILLIS = 200;

    private final Map<WebSocket, Long> heardAtNanos = new ConcurrentHashMap<>();
    private final KubernetesClient client;

    private KubernetesConnection(Config config) {
        JdkHttpClientFactory factory = new JdkHttpClientFactory() {
            @Override
            protected HttpClient.Builder createNewHttpClientBuilder() {
                return ObservedHttpClient.builder(heardAtNanos);
            }
        };
        client = new KubernetesClientBuilder()
                .withConfig(config)
                .withHttpClientFactory(factory)
                .build();
    }

    static KubernetesConnection open(SyncOptions options) {
        Path kubeconfig = options.kubeconfig;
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
        config.setWebsocketPingInterval(options.probeInterval().toMillis());
        tokenFile(config).ifPresent(file -> {
            config.setAutoOAuthToken(readToken(file));
            config.setOauthTokenProvider(() -> readToken(file));
        });
        try {
            return new KubernetesConnection(config);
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

    /** fabric8 ignores a user's {@code tokenFile}. As in kubectl, the path is relative to the kubeconfig file. */
    private static Optional<Path> tokenFile(Config config) {
        File source = config.getCurrentContext() == null ? null : config.getFileWithAuthInfo();
        if (source == null) {
            return Optional.empty();
        }
        String user = config.getCurrentContext().getContext().getUser();
        return KubeConfigUtils.parseConfig(source).getUsers().stream()
                .filter(named -> Objects.equals(named.getName(), user))
                .findFirst()
                .map(NamedAuthInfo::getUser)
                .map(AuthInfo::getTokenFile)
                .filter(name -> !name.isEmpty())
                .map(source.toPath()::resolveSibling);
    }

    private static String readToken(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "tokenFile of the kubeconfig: " + file + " (expected: a readable file)", e);
        }
    }

    KubernetesClient client() {
        return client;
    }

    /** Whether an open watch has received neither an event nor a pong for this long. */
    boolean hasSilentWatch(Duration limit) {
        heardAtNanos.keySet().removeIf(WebSocket::isInputClosed);
        long now = System.nanoTime();
        return heardAtNanos.values().stream().anyMatch(heard -> now - heard > limit.toNanos());
    }

    @Override
    public void close() {
        client.close();
        heardAtNanos.keySet().forEach(WebSocket::abort);
    }
}
