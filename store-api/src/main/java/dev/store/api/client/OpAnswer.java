package dev.store.api.client;

/** The response to an {@link Op}. Its type corresponds to the type of the operation. */
public sealed interface OpAnswer extends Versioned permits PutAnswer, DeleteAnswer, RangeAnswer, TxnAnswer {}
