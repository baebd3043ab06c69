package dev.store.api.client;

/** A response that carries the revision that it reflects. */
public interface Versioned {
    /** The response header. */
    Header header();

    /** For a write, the revision at which it took effect; for a read, the revision that it reflects. */
    default long revision() {
        return header().revision();
    }
}
