/** Statistics, HTML reports and summaries of runs. */
@NullMarked
package dev.store.jepsen.report;

import org.jspecify.annotations.NullMarked;
