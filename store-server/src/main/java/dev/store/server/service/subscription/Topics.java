package dev.store.server.service.subscription;

import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.server.core.subscription.Topic;

/** The kinds of subscription that other modules provide. */
public record Topics(
        Topic<WatchServicesRequest> services,
        Topic<TrafficWatchRequest> traffic,
        Topic<ConfigSubscribeRequest> config) {}
