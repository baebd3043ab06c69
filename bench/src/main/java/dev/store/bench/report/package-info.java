/** The fixed set of measurements of Store's own API. */
@NullMarked
package dev.store.bench.report;

import org.jspecify.annotations.NullMarked;
