package dev.store.compat.kubernetes;

import dev.store.harness.Distribution;
import dev.store.harness.ExternalCommand;
import dev.store.harness.ExternalCommand.Result;
import dev.store.harness.PeerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs Helm, without the user's Helm and Kubernetes configuration. */
final class Helm {
    static final String CHART =
            Distribution.find().home().resolve("deploy/helm").toString();

    /** Values that enable every optional object. */
    static final String ALL_OPTIONS = "--set=backup.enabled=true,serviceMonitor.enabled=true,alerts.enabled=true,"
            + "ingress.enabled=true,ingress.host=console.example,sync.enabled=true,sync.clusterName=east,"
            + "sync.toKubernetes={payments},sync.configGroups={shop,team-*}";

    private Helm() {}

    static Result run(Path directory, String... arguments) {
        Map<String, String> environment = Map.of(
                "HOME",
                directory.toString(),
                "KUBECONFIG",
                directory.resolve("kubeconfig").toString());
        try (ExternalCommand helm = new ExternalCommand(List.of(PeerProcess.program("helm")), directory, environment)) {
            return helm.run(arguments);
        }
    }
}
