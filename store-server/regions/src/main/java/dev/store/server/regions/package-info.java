/** Links to the clusters of other regions: their administration, the leader's imports, and the exports to those clusters. */
@NullMarked
package dev.store.server.regions;

import org.jspecify.annotations.NullMarked;
