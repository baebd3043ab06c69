package dev.store.cli.print;

/**
 * The principal, address and interface of the caller that made a change, formatted for output.
 *
 * @param principal a name, or {@code anonymous}
 * @param address the IP address; empty if it is unknown
 * @param via the interface, such as {@code store.v1}
 */
public record Origin(String principal, String address, String via) {
    private static final String DEFAULT_INTERFACE = "store.v1";

    /** Creates an origin from response fields, in which members omit default values. */
    public static Origin of(String principal, String address, String via) {
        return new Origin(
                principal.isEmpty() ? "anonymous" : principal, address, via.isEmpty() ? DEFAULT_INTERFACE : via);
    }

    /** Formats the address for a table, followed by the interface unless it is the default. */
    public String from() {
        return via.equals(DEFAULT_INTERFACE) ? address : (address + " " + via).strip();
    }

    /** Writes the address and the interface into the current JSON object. */
    public Json fields(Json json) {
        return json.field("from_address", address).field("from_interface", via);
    }
}
