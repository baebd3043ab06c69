/** Services as scrape targets of Prometheus, and their totals for autoscalers. */
@NullMarked
package dev.store.server.discovery.prometheus;

import org.jspecify.annotations.NullMarked;
