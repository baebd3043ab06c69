package dev.store.server.kernel.health;

/**
 * The result of one check of a health probe.
 *
 * @param name a single word
 * @param passed whether the check passed
 * @param remark the reason for a failure, or a note; may be empty
 */
record ProbeCheck(String name, boolean passed, String remark) {
    static ProbeCheck passed(String name) {
        return new ProbeCheck(name, true, "");
    }

    /** Creates a result that has a remark only if the check failed. */
    static ProbeCheck of(String name, boolean passed, String otherwise) {
        return new ProbeCheck(name, passed, passed ? "" : otherwise);
    }

    /** Formats the result as Kubernetes' own servers do. */
    String line() {
        return (passed ? "[+]" + name + " ok" : "[-]" + name + " failed") + (remark.isEmpty() ? "" : ": " + remark);
    }
}
