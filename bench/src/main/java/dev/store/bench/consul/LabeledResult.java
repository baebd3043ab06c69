package dev.store.bench.consul;

/** A measured value with its label. */
public record LabeledResult(String label, double value) {}
