/** Differential tests of Consul's HTTP API. */
@NullMarked
package dev.store.jepsen.differential.consul;

import org.jspecify.annotations.NullMarked;
