package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.etcd.v3.AuthGrpc;
import dev.store.server.etcd.v3.ClusterGrpc;
import dev.store.server.etcd.v3.ElectionGrpc;
import dev.store.server.etcd.v3.KVGrpc;
import dev.store.server.etcd.v3.LeaseGrpc;
import dev.store.server.etcd.v3.LockGrpc;
import dev.store.server.etcd.v3.MaintenanceGrpc;
import dev.store.server.etcd.v3.WatchGrpc;
import dev.store.server.node.console.api.ApiMethod;
import dev.store.server.node.console.api.ApiMethods;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that {@code bench interfaces} times every gRPC method, or says why it does not. */
class BenchmarkedMethodsTest {
    @Test
    void everyMethodOfStoreIsNamed() throws IOException {
        assertNamedIn("store.txt", ApiMethods.onClassPath().all().stream().map(ApiMethod::grpc));
    }

    @Test
    void everyMethodOfEtcdIsNamed() throws IOException {
        assertNamedIn(
                "etcd.txt",
                Stream.of(
                                AuthGrpc.getServiceDescriptor(),
                                ClusterGrpc.getServiceDescriptor(),
                                ElectionGrpc.getServiceDescriptor(),
                                KVGrpc.getServiceDescriptor(),
                                LeaseGrpc.getServiceDescriptor(),
                                LockGrpc.getServiceDescriptor(),
                                MaintenanceGrpc.getServiceDescriptor(),
                                WatchGrpc.getServiceDescriptor())
                        .flatMap(service -> service.getMethods().stream()));
    }

    private static void assertNamedIn(String file, Stream<MethodDescriptor<?, ?>> methods) throws IOException {
        String scripts = Files.readString(Path.of("../../bench/src/main/resources/interfaces", file));
        assertThat(scripts.split("[^\\w/]+"))
                .containsAll(methods.map(method -> method.getFullMethodName().replaceFirst(".*\\.", ""))
                        .toList());
    }
}
