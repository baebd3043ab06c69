/**
 * The {@code bench} command and its subcommands.
 *
 * <ul>
 *   <li>{@code load} generates load
 *   <li>{@code workload} defines the workloads, which {@code store}, {@code etcd} and {@code zookeeper} implement
 *   <li>{@code cluster} starts the systems
 *   <li>{@code compare}, {@code report} and {@code stats} produce results
 *   <li>{@code age}, {@code apply}, {@code fleet}, {@code interfaces}, {@code soak}, {@code xds}, {@code propagation} and {@code micro} are specific
 *       benchmarks
 * </ul>
 */
@NullMarked
package dev.store.bench;

import org.jspecify.annotations.NullMarked;
