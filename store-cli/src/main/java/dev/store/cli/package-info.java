/**
 * The entry point, command tree and argument parsing of the {@code store} command-line client.
 *
 * <p>A command's class is named as the command is typed: {@code store lease grant} is {@code leases.LeaseGrant}. A
 * command group is one class, such as {@code LeaseCommands}, and one line in {@code CommandTree}. Help, completion
 * and suggestions are derived from that tree.
 *
 * <ul>
 *   <li>{@code keys}, {@code txn}, {@code leases}, {@code locks}, {@code services}, {@code configuration},
 *       {@code traffic}, {@code xds}: commands for data
 *   <li>{@code programs}: {@code store render} and {@code store exec}: an {@code Updater} reads the subscribed
 *       {@code Inputs}, applies the result to a file or a process, and then acknowledges it
 *   <li>{@code cluster}, {@code members}, {@code snapshots}, {@code access}, {@code namespaces}, {@code regions},
 *       {@code certificates}, {@code contexts}, {@code events}, {@code setup}, {@code demo}: commands for operations
 *   <li>{@code migration}: {@code store migrate}: each {@code Pass} compares a {@code Source} with the {@code Mirror}
 *       of a {@code Target}. Before the {@code Importer} writes, the {@code Checkpoint} proves that no other client
 *       has written there, the {@code SourceGuard} that the source is the same, and the {@code Preflight} that Store
 *       accepts the copy. {@code CatalogMigration} does the same for Consul's catalog, over HTTP
 *   <li>{@code command}, {@code error}, {@code print}: base classes and common options; exit codes; output formats
 *   <li>{@code call}: a minimal gRPC client (ADR 0007) that starts quickly
 *   <li>{@code contextfile}, {@code process}, {@code training}: saved connection profiles; child processes; the
 *       training run for the AOT cache
 *   <li>{@code layouts}: reads the directories and archives that {@code config apply} accepts
 * </ul>
 */
@NullMarked
package dev.store.cli;

import org.jspecify.annotations.NullMarked;
