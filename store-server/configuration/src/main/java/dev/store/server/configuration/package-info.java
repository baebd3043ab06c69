/**
 * The configuration service: versioned entries, schemas, canary releases, placeholders, subscriptions and rollout
 * status. All replicated state is stored as records in the keyspace (ADR 0008).
 *
 * <ul>
 *   <li>{@code request}, {@code state}: the validation of requests; the entries in the keyspace and in memory
 *   <li>{@code publish}, {@code canary}: writes; the rules that select the instances of a canary release
 *   <li>{@code plan}, {@code review}: the plans of releases (ADR 0048); approval rules and change requests
 *   <li>{@code format}, {@code schema}, {@code rules}: content formats; JSON Schema; the checks that other modules
 *       add for their groups
 *   <li>{@code reference}, {@code subscription}: which entries use which; subscriptions and their rollout status
 *   <li>{@code secret}, {@code retention}: encryption and keys; the expiry of versions and deleted entries (ADR 0045)
 *   <li>{@code spring}, {@code spring.format}: the API of Spring Cloud Config; Spring's file formats
 * </ul>
 */
@NullMarked
package dev.store.server.configuration;

import org.jspecify.annotations.NullMarked;
