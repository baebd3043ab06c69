package dev.store.jepsen.history;

/** The type of an event in a history, with Jepsen's names. */
public enum OpType {
    /** The operation was invoked. */
    INVOKE("invoke"),
    /** The operation succeeded, and the event has its result. */
    OK("ok"),
    /** The operation definitely had no effect. */
    FAIL("fail"),
    /** The outcome is unknown: the operation may have taken effect, or may do so later. Its process is retired. */
    INFO("info");

    private final String word;

    OpType(String word) {
        this.word = word;
    }

    /** The keyword, without its colon. */
    public String word() {
        return word;
    }

    static OpType ofWord(String word) {
        for (OpType type : values()) {
            if (type.word.equals(word)) {
                return type;
            }
        }
        throw new IllegalArgumentException(":type :" + word + " (expected: :invoke, :ok, :fail or :info)");
    }
}
