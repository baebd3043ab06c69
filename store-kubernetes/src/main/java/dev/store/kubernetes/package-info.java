/**
 * The sync between a Kubernetes cluster and a Store namespace: services, configuration and Istio's ServiceEntry.
 *
 * <p>The winner of the {@code Election} runs a {@code Controller} for each {@code Reconciler}, which compares one
 * service or ConfigMap at a time with a linearizable read of Store.
 */
@NullMarked
package dev.store.kubernetes;

import org.jspecify.annotations.NullMarked;
