package dev.store.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.ExternalCommand.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tests of {@link MigrationIT} for what a later run concludes from an earlier one. They share its servers. */
abstract class RerunCases extends MigrationFixture {
    private static final long DAY_SECONDS = 86_400;

    @Test
    void aRevokedLeaseThatLeavesTheTargetEmptyIsNotCopiedAgain() {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                Client target = target("etcd")) {
            String command = migrate("etcd", "etcd/only-leased/");
            long lease = source.putWithLease("etcd/only-leased/token", DAY_SECONDS);
            run(0, command);
            run(0, "lease revoke " + lease + " --token @administrator");

            assertThat(run(5, command)).contains("it has deleted etcd/only-leased/token", "--allow-other-source");
            assertThat(target.read("etcd/only-leased/")).isEmpty();
            run(0, command + " --allow-other-source");
            assertThat(target.read("etcd/only-leased/")).hasSize(1);
        }
    }

    @Test
    void aDeletedKeyOnALongLeaseStaysDeletedIfItWasFollowedOrRewritten() {
        try (EtcdClient source = new EtcdClient(servers.etcd).asRoot();
                Client target = target("etcd")) {
            String prefix = fill("etcd", source, "followed", 1);
            String command = migrate("etcd", prefix);
            Running migration = follow(command);
            // The second key shows that the checkpoint of the first one is saved.
            for (String name : List.of("token", "later")) {
                source.putWithLease(prefix + name, DAY_SECONDS);
                awaitEqual(migration, source, target, prefix);
            }
            migration.process().destroyForcibly().onExit().join();
            target.delete(prefix + "token");

            assertThat(run(5, command)).contains("it has deleted " + prefix + "token");
            source.putWithLease(prefix + "token", DAY_SECONDS);
            assertThat(run(5, command)).contains("it has deleted " + prefix + "token");
            assertThat(target.read(prefix)).doesNotContainKey(prefix + "token");

            target.read(prefix).keySet().forEach(target::delete);
            run(0, command);
            assertThat(target.read(prefix)).isEqualTo(source.read(prefix));
        }
    }

    @Test
    void aTokenThatSeesMoreServicesIsNamedAsACause() throws IOException {
        ConsulClient source = new ConsulClient(servers.consul, "root");
        createConsulToken("partial", """
                session_prefix "" {policy = "read"} \
                service "consul" {policy = "read"} service "shown" {policy = "read"} \
                node_prefix "" {policy = "read"}""".replace("\"", "\\\""));
        Files.writeString(directory.resolve("consul-root"), "root");
        String command = migrate("consul", "consul/wider/") + " --catalog -n wider";
        try {
            for (String service : List.of("shown", "hidden")) {
                source.send("PUT", "catalog/register", """
                        {"Node": "wide", "Address": "127.0.1.1", "Service": {"Service": "%s"}}""".formatted(service));
            }
            run(0, command.replace("consul-user", "partial"));

            String wider = command.replace("consul-user", "consul-root");
            assertThat(run(5, wider)).contains("did not see the service", "this token may read more");
            run(0, wider + " --allow-other-source");
        } finally {
            source.send("PUT", "catalog/deregister", "{\"Node\": \"wide\"}");
        }
    }
}
