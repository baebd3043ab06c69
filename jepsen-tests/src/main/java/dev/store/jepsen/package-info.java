/**
 * The {@code bin/jepsen} command line: Jepsen-style fault-injection tests of real clusters.
 *
 * <ul>
 *   <li>{@code nemesis} injects faults
 *   <li>{@code workload} generates operations
 *   <li>{@code history} records them
 *   <li>{@code checker} verifies them
 *   <li>{@code run} is one test run, and {@code series} a matrix of runs
 *   <li>{@code report} renders results
 *   <li>{@code seededbugs} tests the checkers
 * </ul>
 */
@NullMarked
package dev.store.jepsen;

import org.jspecify.annotations.NullMarked;
