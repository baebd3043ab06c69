/** Tests of traffic policies and instances with the real Envoy. */
@NullMarked
package dev.store.compat.differential.envoy;

import org.jspecify.annotations.NullMarked;
