/** Tests of gateways and sidecars with the real Envoy, and their test harness, which starts at {@code SecuredMesh}. */
@NullMarked
package dev.store.compat.proxy;

import org.jspecify.annotations.NullMarked;
