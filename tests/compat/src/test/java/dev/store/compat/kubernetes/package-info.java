/** Tests of the Helm chart and the sync with a real control plane. Their test harness starts at {@code ControlPlane}. */
@NullMarked
package dev.store.compat.kubernetes;

import org.jspecify.annotations.NullMarked;
