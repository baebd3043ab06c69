package dev.store.cli.command;

/** The output formats. The constant names are the values of {@code --output}. */
public enum Format {
    /** Human-readable text. */
    text,
    /** One JSON document on one line. Watches print one document per event. */
    json
}
