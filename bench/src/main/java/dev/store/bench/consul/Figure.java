package dev.store.bench.consul;

/** A measured value with its label. */
public record Figure(String what, double value) {}
