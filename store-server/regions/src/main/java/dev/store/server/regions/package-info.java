/**
 * Links to the clusters of other regions: their administration, the leader's imports, and the exports to those
 * clusters.
 *
 * <ul>
 *   <li>{@code copy}: the interface between a link and the data that it copies (ADR 0051)
 *   <li>{@code services}, {@code configuration}: the copies of services and of configuration groups
 * </ul>
 */
@NullMarked
package dev.store.server.regions;

import org.jspecify.annotations.NullMarked;
