package dev.store.compat.nacos;

import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Nacos' own clients. Each has a driver that runs the commands of {@link Application}. */
enum Sdk {
    JAVA_1,
    JAVA_2,
    JAVA_3,
    GO,
    PYTHON,
    NODE;

    List<String> command() {
        return switch (this) {
            case JAVA_1 -> javaDriver("nacos-java-1");
            case JAVA_2 -> javaDriver("nacos-java-2");
            case JAVA_3 -> javaDriver("nacos-java-3");
            case GO -> List.of(PeerProcess.program("nacos-go"));
            case PYTHON -> List.of(file("nacos-python", "bin/python"), file("nacos-python", "driver.py"));
            case NODE -> List.of("node", file("nacos-node", "driver.js"));
        };
    }

    private static String file(String peer, String name) {
        return PeerProcess.directory(peer).resolve(name).toString();
    }

    private static List<String> javaDriver(String peer) {
        Path source = Distribution.find().home().resolve("tests/compat/src/test/resources/nacos/Driver.java");
        return java(peer, source.toString(), List.of());
    }

    /** The command of a Java program that keeps its caches and logs in its working directory. */
    static List<String> java(String peer, String main, List<String> properties) {
        List<String> command = new ArrayList<>(PeerProcess.java(peer, main, List.of()));
        command.add(1, "-Duser.home=.");
        command.addAll(1, properties.stream().map(property -> "-D" + property).toList());
        return command;
    }
}
