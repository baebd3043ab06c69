package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.ReleasedLists;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that programs that launch or embed a node keep compiling and linking. */
class ReleasedEntryPointsTest {
    @Test
    void everyReleasedPublicMethodKeepsItsSignature() {
        List<String> methods = Stream.of(ServerMain.class, StoreServer.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .filter(method -> method.getDeclaringClass() != Object.class)
                .map(Method::toGenericString)
                .toList();

        assertThat(ReleasedLists.missing("entry-points.txt", methods)).isEmpty();
    }
}
