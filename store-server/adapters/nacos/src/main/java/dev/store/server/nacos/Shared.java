package dev.store.server.nacos;

/** The operations that the gRPC protocol and the HTTP API both translate into. */
record Shared(Backend backend, Registry registry, ServiceLists lists, ConfigReads reads, ConfigWrites writes) {}
