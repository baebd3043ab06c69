/** Differential tests of Consul's HTTP API. */
@NullMarked
package dev.store.compat.differential.consul;

import org.jspecify.annotations.NullMarked;
