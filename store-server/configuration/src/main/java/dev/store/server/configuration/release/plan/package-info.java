/** Plans of releases: the comparison of a source with a namespace, its validation, and the order of its steps. */
@NullMarked
package dev.store.server.configuration.release.plan;

import org.jspecify.annotations.NullMarked;
