package dev.store.server.service.configuration;

import dev.store.server.core.auth.Authorizer;
import dev.store.server.core.grpc.ResponseHeaders;
import dev.store.server.core.read.ReadPool;
import dev.store.server.core.records.Records;

/**
 * The dependencies that all calls of the configuration service share.
 *
 * @param gate checks the permission for entries that placeholders refer to
 */
record ConfigParts(
        ConfigView view,
        Records records,
        ResponseHeaders headers,
        ReadPool pool,
        Mutations mutations,
        Judge judge,
        Ages ages,
        Authorizer gate) {}
