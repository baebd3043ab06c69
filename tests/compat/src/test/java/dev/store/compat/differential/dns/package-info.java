/** Differential tests of DNS against the DNS interface of a real Consul server. */
@NullMarked
package dev.store.compat.differential.dns;

import org.jspecify.annotations.NullMarked;
