/** {@code bench report}: a fixed set of benchmarks of Store's own API. */
@NullMarked
package dev.store.bench.report;

import org.jspecify.annotations.NullMarked;
