/** Tests of traffic policies and instances with the real Envoy. */
@NullMarked
package dev.store.jepsen.differential.envoy;

import org.jspecify.annotations.NullMarked;
