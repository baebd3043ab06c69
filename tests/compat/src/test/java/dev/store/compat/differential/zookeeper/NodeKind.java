package dev.store.compat.differential.zookeeper;

/** The kinds of znodes, each with its flag and the opcode that ZooKeeper's Java client uses for it. */
enum NodeKind {
    PERSISTENT(0, Opcode.CREATE2),
    EPHEMERAL(1, Opcode.CREATE2),
    SEQUENTIAL(2, Opcode.CREATE2),
    EPHEMERAL_SEQUENTIAL(3, Opcode.CREATE2),
    CONTAINER(4, Opcode.CREATE_CONTAINER),
    TTL(5, Opcode.CREATE_TTL),
    SEQUENTIAL_TTL(6, Opcode.CREATE_TTL);

    private final int flag;
    private final Opcode opcode;

    NodeKind(int flag, Opcode opcode) {
        this.flag = flag;
        this.opcode = opcode;
    }

    int flag() {
        return flag;
    }

    Opcode opcode() {
        return opcode;
    }
}
