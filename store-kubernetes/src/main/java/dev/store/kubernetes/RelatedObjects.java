package dev.store.kubernetes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The objects besides its slices from which a Service's instances are made. Each lookup finds nothing unless the Service's
 * annotations need it.
 *
 * @param pods looks up a pod of the Service's namespace by name
 * @param nodes looks up a node by name
 * @param ingresses those of the Service's namespace
 */
record RelatedObjects(
        Function<String, Optional<Pod>> pods, Function<String, Optional<Node>> nodes, List<Ingress> ingresses) {
    static final RelatedObjects NONE =
            new RelatedObjects(name -> Optional.empty(), name -> Optional.empty(), List.of());
}
