package dev.store.jepsen.seededbugs;

/**
 * A text replacement in a source file.
 *
 * @param file the path within the checkout
 * @param before the text to replace, which must occur exactly once
 * @param after the replacement
 */
record Edit(String file, String before, String after) {}
