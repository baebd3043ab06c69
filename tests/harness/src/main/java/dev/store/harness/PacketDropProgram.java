package dev.store.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Builds a classic BPF program that drops the packets from one node to another.
 *
 * <p>The output has the format that {@code tc … bpf bytecode} takes: the number of instructions, then the operation,
 * jump-if-true, jump-if-false and operand of each (see the kernel's Documentation/networking/filter.rst). The program
 * expects Ethernet frames that carry IPv4 without options.
 */
final class PacketDropProgram {
    private static final int LOAD_HALF = 0x28;
    private static final int LOAD_WORD = 0x20;
    private static final int JUMP_EQUAL = 0x15;
    private static final int JUMP_AT_LEAST = 0x35;
    private static final int RETURN = 0x06;

    private static final int ETHERNET_TYPE = 12;
    private static final int SOURCE = 26;
    private static final int DESTINATION = 30;
    private static final int SOURCE_PORT = 34;
    private static final int DESTINATION_PORT = 36;
    /** Loads a random number (SKF_AD_OFF + SKF_AD_RANDOM). */
    private static final long RANDOM = 4294963256L;

    private static final long IPV4 = 0x0800;
    /** TC_ACT_SHOT and TC_ACT_UNSPEC. */
    private static final long DROP = 2;

    private static final long PASS = 4294967295L;

    private final List<Instruction> instructions = new ArrayList<>();

    private PacketDropProgram() {}

    /** A jump target: the next instruction, the code for matching packets, or the code that lets a packet pass. */
    private enum JumpTarget {
        NEXT,
        CHOSEN,
        PASS
    }

    private record Instruction(int operation, JumpTarget ifTrue, JumpTarget ifFalse, long operand) {}

    /**
     * Builds a program that drops packets to a host or to the proxies in front of its ports.
     *
     * @param proxy the address of the proxies
     * @param proxyPorts empty if the host has no proxies
     * @param percent the percentage of matching packets to drop
     */
    static String to(long host, long proxy, List<Integer> proxyPorts, int percent) {
        PacketDropProgram program = new PacketDropProgram();
        program.ipv4();
        program.load(LOAD_WORD, DESTINATION);
        program.jump(JUMP_EQUAL, host, JumpTarget.CHOSEN, proxyPorts.isEmpty() ? JumpTarget.PASS : JumpTarget.NEXT);
        if (!proxyPorts.isEmpty()) {
            program.jump(JUMP_EQUAL, proxy, JumpTarget.NEXT, JumpTarget.PASS);
            program.port(DESTINATION_PORT, proxyPorts);
        }
        return program.finish(percent);
    }

    /** Builds a program that drops packets from proxies. {@code proxyPorts} must not be empty. */
    static String from(long proxy, List<Integer> proxyPorts, int percent) {
        PacketDropProgram program = new PacketDropProgram();
        program.ipv4();
        program.load(LOAD_WORD, SOURCE);
        program.jump(JUMP_EQUAL, proxy, JumpTarget.NEXT, JumpTarget.PASS);
        program.port(SOURCE_PORT, proxyPorts);
        return program.finish(percent);
    }

    /** Builds a program that drops all packets to a port. */
    static String toPort(int port) {
        PacketDropProgram program = new PacketDropProgram();
        program.ipv4();
        program.port(DESTINATION_PORT, List.of(port));
        return program.finish(100);
    }

    private void ipv4() {
        load(LOAD_HALF, ETHERNET_TYPE);
        jump(JUMP_EQUAL, IPV4, JumpTarget.NEXT, JumpTarget.PASS);
    }

    private void port(int offset, List<Integer> ports) {
        load(LOAD_HALF, offset);
        for (int i = 0; i < ports.size(); i++) {
            jump(
                    JUMP_EQUAL,
                    ports.get(i),
                    JumpTarget.CHOSEN,
                    i == ports.size() - 1 ? JumpTarget.PASS : JumpTarget.NEXT);
        }
    }

    private void load(int operation, long offset) {
        instructions.add(new Instruction(operation, JumpTarget.NEXT, JumpTarget.NEXT, offset));
    }

    private void jump(int operation, long operand, JumpTarget ifTrue, JumpTarget ifFalse) {
        instructions.add(new Instruction(operation, ifTrue, ifFalse, operand));
    }

    /** Appends the actions for matching and non-matching packets, and returns the program text. */
    private String finish(int percent) {
        int chosen = instructions.size();
        if (percent < 100) {
            load(LOAD_WORD, RANDOM);
            jump(JUMP_AT_LEAST, (1L << 32) / 100 * percent, JumpTarget.PASS, JumpTarget.NEXT);
        }
        load(RETURN, DROP);
        load(RETURN, PASS);
        int pass = instructions.size() - 1;
        StringJoiner code = new StringJoiner(",");
        code.add(Integer.toString(instructions.size()));
        for (int at = 0; at < instructions.size(); at++) {
            Instruction next = instructions.get(at);
            code.add(next.operation + " " + distance(at, next.ifTrue, chosen, pass) + " "
                    + distance(at, next.ifFalse, chosen, pass) + " " + next.operand);
        }
        return code.toString();
    }

    private static int distance(int at, JumpTarget to, int chosen, int pass) {
        return switch (to) {
            case NEXT -> 0;
            case CHOSEN -> chosen - at - 1;
            case PASS -> pass - at - 1;
        };
    }
}
