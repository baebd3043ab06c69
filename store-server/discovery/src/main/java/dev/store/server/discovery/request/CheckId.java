package dev.store.server.discovery.request;

/** Identifies a health check within the cluster. */
public record CheckId(String namespace, InstanceKey instance, String check) {}
