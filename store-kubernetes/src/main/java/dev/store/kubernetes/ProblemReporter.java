package dev.store.kubernetes;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each new problem, and records it as a Kubernetes Event. */
final class ProblemReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemReporter.class);
    private static final int MESSAGE_CHARACTERS = 1_000;

    private final SyncContext context;
    private final Map<String, Set<Problems.Problem>> reported = new ConcurrentHashMap<>();

    ProblemReporter(SyncContext context) {
        this.context = context;
    }

    void report(String key, Problems problems) {
        Set<Problems.Problem> known = reported.getOrDefault(key, Set.of());
        problems.all().forEach((problem, subject) -> {
            if (!known.contains(problem)) {
                LOG.warn("{}: {}: {}", key, problem.reason(), problem.message());
                subject.ifPresent(object -> createEvent(object, problem));
            }
        });
        if (problems.all().isEmpty()) {
            reported.remove(key);
        } else {
            reported.put(key, Set.copyOf(problems.all().keySet()));
        }
    }

    /** The Event's name is derived from its content, so a restarted sync does not repeat it. */
    private void createEvent(HasMetadata object, Problems.Problem problem) {
        ObjectMeta meta = object.getMetadata();
        String message = problem.message() + (problem.detail().isEmpty() ? "" : ": " + problem.detail());
        String name =
                Names.dnsLabel(meta.getName()) + "." + Names.hash(meta.getUid() + meta.getResourceVersion() + message);
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        Event event = new EventBuilder()
                .withNewMetadata()
                .withNamespace(meta.getNamespace())
                .withName(name)
                .endMetadata()
                .withNewInvolvedObject()
                .withApiVersion(object.getApiVersion())
                .withKind(object.getKind())
                .withNamespace(meta.getNamespace())
                .withName(meta.getName())
                .withUid(meta.getUid())
                .endInvolvedObject()
                .withNewSource()
                .withComponent(Ownership.MANAGER)
                .endSource()
                .withType("Warning")
                .withReason(problem.reason())
                .withMessage(message.substring(0, Math.min(message.length(), MESSAGE_CHARACTERS)))
                .withFirstTimestamp(now)
                .withLastTimestamp(now)
                .withCount(1)
                .build();
        var api = context.kubernetes().v1().events().inNamespace(meta.getNamespace());
        try {
            context.writes()
                    .toKubernetes(
                            "create", event, created -> api.resource(created).create());
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
        }
    }
}
