package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.released.ReleasedLists;
import dev.store.server.process.runtime.ExitCode;
import dev.store.server.settings.EffectiveSettings;
import dev.store.server.settings.NodeSettings;
import dev.store.server.settings.ServerSettings;
import dev.store.server.settings.SettingsLoader;
import dev.store.server.settings.SettingsSources;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that programs that launch or embed a node keep compiling and linking. */
class ReleasedEntryPointsTest {
    private final Set<Class<?>> seen = new HashSet<>();
    private final Set<String> lines = new TreeSet<>();

    @Test
    void theEntryPointsAndTheTypesThatTheyTakeKeepTheirPublicMembers() {
        for (Class<?> entryPoint : List.of(ServerMain.class, StoreServer.class, SettingsLoader.class)) {
            describe(entryPoint);
            Stream.of(entryPoint.getMethods()).forEach(this::describeParameters);
        }
        describe(EffectiveSettings.class);
        Stream.of(ExitCode.values()).forEach(code -> lines.add("exit code " + code + ": " + code.code()));
        // The mechanism that parses settings is internal.
        lines.removeIf(line -> line.contains(".core.settings."));

        assertThat(ReleasedLists.missing("entry-points.txt", lines)).isEmpty();
    }

    @Test
    void olderConstructorsGiveNewerSettingsTheirDefaults() {
        ServerSettings all = SettingsLoader.load(new SettingsSources(null, Map.of(), Map.of()))
                .settings();
        NodeSettings node = new NodeSettings(
                all.node().name(), all.node().data(), all.node().shutdownTimeout());

        assertThat(new ServerSettings(
                        node,
                        all.client(),
                        all.http(),
                        all.dns(),
                        all.raft(),
                        all.tls(),
                        all.cluster(),
                        all.snapshot(),
                        all.history(),
                        all.limits(),
                        all.peer(),
                        all.checks(),
                        all.access(),
                        all.audit(),
                        all.tracing(),
                        all.log()))
                .isEqualTo(all);
    }

    private void describeParameters(Executable executable) {
        Stream.of(executable.getGenericParameterTypes()).forEach(this::describe);
    }

    /** Describes a type, and the types that a program needs to construct it. */
    private void describe(Type type) {
        if (type instanceof ParameterizedType generic) {
            describe(generic.getRawType());
            Stream.of(generic.getActualTypeArguments()).forEach(this::describe);
        } else if (type instanceof Class<?> plain) {
            if (plain.isArray()) {
                describe(plain.getComponentType());
            } else if (isOurs(plain) && Modifier.isPublic(plain.getModifiers()) && seen.add(plain)) {
                describeMembers(plain);
            }
        }
    }

    private void describeMembers(Class<?> type) {
        for (Executable constructor : type.getConstructors()) {
            lines.add(constructor.toGenericString());
            describeParameters(constructor);
        }
        Stream.of(type.getFields()).map(Field::toGenericString).forEach(lines::add);
        List<Method> methods = Stream.of(type.getMethods())
                .filter(method -> isOurs(method.getDeclaringClass()))
                .filter(method -> !Set.of("equals", "hashCode", "toString").contains(method.getName()))
                .toList();
        methods.forEach(method -> lines.add(method.toGenericString()));
        if (type.isInterface()) {
            // A further abstract method would break every implementation.
            lines.add(type.getName() + " demands "
                    + methods.stream()
                            .filter(method -> Modifier.isAbstract(method.getModifiers()))
                            .map(Method::getName)
                            .sorted()
                            .toList());
        }
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("dev.store.");
    }
}
