package dev.store.server.core.health;

/**
 * One thing that a probe looks at.
 *
 * @param name a word
 * @param passed whether it is as it should be
 * @param remark what is wrong, or worth to know; may be empty
 */
record Check(String name, boolean passed, String remark) {
    static Check passed(String name) {
        return new Check(name, true, "");
    }

    /** Passed if nothing is wrong. */
    static Check of(String name, boolean passed, String otherwise) {
        return new Check(name, passed, passed ? "" : otherwise);
    }

    /** As Kubernetes' own servers write it. */
    String line() {
        return (passed ? "[+]" + name + " ok" : "[-]" + name + " failed") + (remark.isEmpty() ? "" : ": " + remark);
    }
}
