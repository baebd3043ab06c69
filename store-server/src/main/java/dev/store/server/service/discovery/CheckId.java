package dev.store.server.service.discovery;

/** Identifies a health check within the cluster. */
record CheckId(String namespace, InstanceKey instance, String check) {}
