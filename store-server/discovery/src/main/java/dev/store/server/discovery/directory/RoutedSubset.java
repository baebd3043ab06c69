package dev.store.server.discovery.directory;

import dev.store.api.v1.TrafficSubset;

/**
 * A subset of a service's instances that a traffic policy defines. It fails over by itself.
 *
 * @param name unique among the subsets of the service
 * @param called whether a route sends calls to it
 * @param percent its share of the calls that match no condition of a route
 */
public record RoutedSubset(String name, TrafficSubset selector, boolean called, int percent) {}
