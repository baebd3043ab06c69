package dev.store.kubernetes;

import dev.store.api.Limits;
import dev.store.api.v1.Instance;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.Set;

/**
 * The labels, annotations and metadata that mark an object as written by one sync. Each mark includes the cluster's
 * name, so that the syncs of two clusters never remove each other's objects.
 *
 * @param cluster the value of {@code --cluster-name}
 * @param storeNamespace the Store namespace
 * @param targetNamespace the Kubernetes namespace of exported objects
 */
record Ownership(String cluster, String storeNamespace, String targetNamespace) {
    static final String MANAGER = "store-sync";
    static final String CLUSTER_METADATA = "kubernetes-cluster";
    static final String NAMESPACE_METADATA = "kubernetes-namespace";
    static final String SETTINGS_METADATA = "kubernetes-annotations";

    /** The metadata that the sync sets on imported instances. */
    static final Set<String> METADATA = Set.of(CLUSTER_METADATA, NAMESPACE_METADATA, SETTINGS_METADATA);

    /** The name of the election's lock, and the registration id of imported instances. */
    String syncName() {
        return "kubernetes-sync." + cluster;
    }

    String id() {
        return cluster + "/" + storeNamespace;
    }

    boolean owns(Instance instance) {
        return instance.getNode().equals(cluster)
                && instance.getMetadataOrDefault(CLUSTER_METADATA, "").equals(cluster);
    }

    /** Whether any sync has exported the object. Such an object is never imported, which prevents loops. */
    static boolean isExported(HasMetadata object) {
        return Labels.label(object, Labels.MANAGED_BY).equals(MANAGER) && !isTakenOver(object);
    }

    /** {@code kubectl apply} keeps the sync's marks, so another owner shows only in fields that the sync never writes. */
    private static boolean isTakenOver(HasMetadata object) {
        if (object instanceof Service service) {
            return !service.getSpec().getSelector().isEmpty()
                    || "ExternalName".equals(service.getSpec().getType());
        }
        if (object instanceof GenericKubernetesResource entry) {
            return entry.get("spec", "workloadSelector") != null;
        }
        // Kubernetes copies the labels of a Service to its pods' slices, but not the annotations.
        return Labels.annotation(object, Labels.OWNER).isEmpty();
    }

    /** The Store service from which this sync exported the object; empty if the object has another owner. */
    String source(HasMetadata object) {
        boolean owned = isExported(object)
                && targetNamespace.equals(object.getMetadata().getNamespace())
                && Labels.annotation(object, Labels.OWNER).equals(id());
        return owned ? Labels.annotation(object, Labels.SOURCE) : "";
    }

    /** The metadata of an object that is exported from a Store service. */
    ObjectMetaBuilder metadata(String name, String service) {
        return new ObjectMetaBuilder()
                .withNamespace(targetNamespace)
                .withName(name)
                .addToLabels(Labels.MANAGED_BY, MANAGER)
                .addToAnnotations(Labels.OWNER, id())
                .addToAnnotations(Labels.SOURCE, service);
    }

    /** The value of the label that marks the configuration entries of a ConfigMap. */
    String entryOwner(ConfigMap map) {
        return Names.shorten(cluster + "/" + Cache.metaNamespaceKeyFunc(map), Limits.CONFIG_LABEL_VALUE_CHARACTERS);
    }

    /** Whether the owner of an entry is, or was, a ConfigMap in the same cluster and namespace as this one. */
    boolean isNeighbor(String entryOwner, ConfigMap map) {
        return entryOwner.startsWith(cluster + "/" + map.getMetadata().getNamespace() + "/");
    }
}
