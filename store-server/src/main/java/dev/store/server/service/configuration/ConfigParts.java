package dev.store.server.service.configuration;

import dev.store.server.core.grpc.Gate;
import dev.store.server.core.grpc.Headers;
import dev.store.server.core.grpc.ReadPool;
import dev.store.server.core.records.Records;

/**
 * The dependencies that all calls of the configuration service share.
 *
 * @param gate checks the permission for entries that placeholders refer to
 */
record ConfigParts(
        ConfigView view,
        Records records,
        Headers headers,
        ReadPool pool,
        Mutations mutations,
        Judge judge,
        Ages ages,
        Gate gate) {}
