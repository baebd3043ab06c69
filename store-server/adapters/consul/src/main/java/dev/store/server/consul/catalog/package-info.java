/** Consul's service discovery routes: {@code /v1/catalog/}, {@code /v1/health/} and {@code /v1/agent/}. */
@NullMarked
package dev.store.server.consul.catalog;

import org.jspecify.annotations.NullMarked;
