/** The sync between a Kubernetes cluster and a Store namespace: services, configuration and Istio's ServiceEntry. */
@NullMarked
package dev.store.kubernetes;

import org.jspecify.annotations.NullMarked;
