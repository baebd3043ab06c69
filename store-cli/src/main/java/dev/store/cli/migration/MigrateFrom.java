package dev.store.cli.migration;

import dev.store.api.nacos.NacosNames;
import dev.store.api.text.HostPort;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Credentials;
import dev.store.cli.call.Endpoint;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import dev.store.cli.command.Transactions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code store migrate from}. The help loads this class without the libraries of the sources, so it names none of them. */
@Command(
        name = "from",
        header = "Copy the data of a running etcd, Consul, ZooKeeper or Nacos.",
        description = {
            "Prints a plan, copies, and verifies the result. The source is only read. Except for Nacos, the target must be empty at first.",
            "Run the same command again to resume, or to copy later changes. It refuses if other clients have changed the target."
        },
        footer = {
            "",
            "Examples:",
            "  store migrate from etcd old:2379 --dry-run",
            "  store migrate from consul old:8500 --prefix shop/ --follow",
            "  store migrate from zookeeper old:2181 --target 127.0.0.1:7404",
            "  store migrate from nacos old:8848 --source-credential login.txt"
        })
final class MigrateFrom extends CallCommand {
    private static final int PREFIX_BYTES = 1_024;

    /** The comment of a deletion has the prefix. */
    private static final int NACOS_PREFIX_BYTES = 900;

    /** The systems, as they are typed. */
    enum Kind {
        etcd,
        consul,
        zookeeper,
        nacos
    }

    @Parameters(index = "0", paramLabel = "SYSTEM", description = "One of ${COMPLETION-CANDIDATES}.")
    Kind kind = Kind.etcd;

    @Parameters(index = "1", paramLabel = "ADDRESS", description = "HOST:PORT of one server of the source.")
    String address = "";

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description =
                    "Copy only the keys with this prefix, this znode and its descendants, or the Nacos entries whose GROUP/DATA_ID has this prefix.")
    String prefix = "";

    @Option(
            names = "--dry-run",
            description = "Only compare, and print the plan. Exits with 8 if there are differences.")
    boolean dryRun;

    @Option(names = "--follow", description = "Keep copying changes until Ctrl-C.")
    boolean follow;

    @Option(
            names = "--content-only",
            description =
                    "With --dry-run: do not compare revisions, versions, times, leases and the metadata of Nacos.")
    boolean contentOnly;

    @Mixin
    final Consents consents = new Consents();

    @Option(
            names = "--target",
            paramLabel = "HOST:PORT",
            description = "For ZooKeeper: the ZooKeeper port of one member of Store.")
    @Nullable
    String zookeeperTarget;

    @Option(
            names = "--ttl",
            paramLabel = "PATH=DURATION",
            description = "For ZooKeeper: these znodes have a TTL, as in '/tokens/*=60s'. Repeatable.")
    List<String> ttls = new ArrayList<>();

    @Option(
            names = "--container",
            paramLabel = "PATH",
            description = "For ZooKeeper: these znodes are containers, as in '/locks/*'. Repeatable.")
    List<String> containers = new ArrayList<>();

    @Option(
            names = "--catalog",
            description =
                    "For Consul: also copy the nodes without an agent, with their services and checks. The default without --prefix.")
    boolean catalog;

    @Option(names = "--no-catalog", description = "For Consul: copy only keys.")
    boolean noCatalog;

    @Option(
            names = "--source-namespace",
            paramLabel = "ID",
            description = "For Nacos: the id of the namespace to copy. Default: that of --namespace, or public.")
    @Nullable
    String sourceNamespace;

    @Mixin
    final SourceOptions sourceOptions = new SourceOptions();

    MigrateFrom(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        String namespace = namespace().isEmpty() ? "default" : namespace();
        validate(namespace);
        Server server = sourceOptions.server(
                context,
                kind,
                address,
                cluster.timeoutMillis(),
                cluster.config(context.environment()).insecurePlaintext());
        if (kind == Kind.nacos) {
            NacosMigration migration = nacos(client, server);
            return dryRun ? migration.dryRun(contentOnly) : migration.run(follow);
        }
        String scope = kind == Kind.zookeeper ? ZnodeScan.rootPath(prefix) : prefix;
        Transactions transactions = new Transactions(client);
        Checkpoint checkpoint = new Checkpoint(transactions, kind + "/" + namespace + "/" + scope);
        Target target = kind == Kind.zookeeper
                ? new ZnodeTarget(client, scope)
                : new KeyTarget(client, namespace, Input.bytes(scope), kind == Kind.consul);
        Importer importer = new Importer(client, transactions, namespace, target, follow);
        try (Source source = source(server, scope)) {
            if (kind == Kind.zookeeper) {
                ZnodeTarget.requirePortOf(client, zookeeperPort());
            }
            if (source.isStore(client)) {
                throw new IllegalArgumentException(
                        server.address() + " is a member of Store (expected: the " + kind + " server to copy from)");
            }
            if (source instanceof ConsulSource consul && (catalog || (prefix.isEmpty() && !noCatalog))) {
                consul.includeCatalog(from ->
                        new CatalogMigration(from, storeCatalog(client, namespace), client, namespace, consents));
            }
            String noun = kind == Kind.zookeeper ? "znode" : "key";
            Report report = new Report(context, json(), noun, noun + "s");
            Migration migration =
                    new Migration(source, new Mirror(target, checkpoint, importer), importer, report, consents);
            return dryRun ? migration.dryRun(contentOnly) : migration.run(follow);
        }
    }

    private NacosMigration nacos(BlockingClient client, Server server) {
        String id = Objects.requireNonNullElse(
                sourceNamespace, List.of("", "default").contains(namespace()) ? "public" : namespace());
        require(id.matches("[\\w-]{1,128}"), "--source-namespace: invalid (expected: the id of a Nacos namespace)");
        require(
                !(cluster.hasNamespaceOption() && namespace().equals("public")),
                "--namespace: public (expected: default, which is Store's name for that namespace of Nacos)");
        String served = NacosNames.namespace(id).orElse("");
        // The target need not be empty, so the namespace of a context must not receive the entries of another one.
        String namespace = cluster.hasNamespaceOption() ? namespace() : served;
        require(
                !namespace.isEmpty(),
                "--namespace is missing, and the id " + id + " cannot be the name of Store's namespace");
        List<String> notes = new ArrayList<>();
        notes.add("Nacos' namespace " + id + " is copied into the namespace " + namespace + ".");
        if (!namespace.equals(served)) {
            notes.add("Warning: Nacos' clients find it only with the alias " + id + "=" + namespace
                    + " in the setting nacos.namespaces.");
        }
        return new NacosMigration(
                new NacosSource(new NacosApi(server, id), prefix, follow),
                new ConfigCopy(client, namespace, prefix),
                new Report(context, json(), "entry", "entries"),
                consents,
                notes);
    }

    private void validate(String namespace) {
        require(!dryRun || !follow, "--dry-run and --follow cannot be combined");
        int prefixBytes = kind == Kind.nacos ? NACOS_PREFIX_BYTES : PREFIX_BYTES;
        require(
                Input.bytes(prefix).size() <= prefixBytes,
                "--prefix: too long (expected: at most " + prefixBytes + " bytes)");
        require(kind == Kind.nacos || sourceNamespace == null, "--source-namespace is only for nacos");
        require(dryRun || !contentOnly, "--content-only needs --dry-run");
        require(
                kind == Kind.zookeeper || (ttls.isEmpty() && containers.isEmpty()),
                "--ttl and --container are only for zookeeper");
        require(!catalog || !noCatalog, "--catalog and --no-catalog cannot be combined");
        require(kind == Kind.consul || !(catalog || noCatalog), "--catalog and --no-catalog are only for consul");
        require(
                kind == Kind.consul || kind == Kind.nacos || namespace.equals("default"),
                "a namespace can be chosen only for consul and nacos, because clients of " + kind
                        + " cannot select one");
        require(
                !namespace.equals(Checkpoint.NAMESPACE),
                "the namespace " + namespace + " holds the checkpoints; choose another one");
        require(
                kind != Kind.zookeeper || zookeeperTarget != null,
                "--target is missing (expected: the address of a member's zookeeper.listen, such as 127.0.0.1:7404)");
        require(kind == Kind.zookeeper || zookeeperTarget == null, "--target is only for zookeeper; use --endpoints");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    private Source source(Server server, String scope) {
        return switch (kind) {
            case etcd -> new EtcdSource(server, Input.bytes(scope));
            case consul -> new ConsulSource(server, scope);
            case zookeeper -> new ZooKeeperSource(server, scope, new ZnodeTypes(ttls, containers));
            case nacos -> throw new IllegalStateException("Nacos has no keys");
        };
    }

    private Server zookeeperPort() {
        Credentials store = cluster.config(context.environment()).credentials(context);
        HostPort port = Server.parse("--target", Objects.requireNonNull(zookeeperTarget), 7404);
        return member("Store (--target)", port, store, "store-token:");
    }

    private Catalog storeCatalog(BlockingClient client, String namespace) {
        Credentials store = cluster.config(context.environment()).credentials(context);
        Supplier<Server> member = () -> member(
                "Store's catalog (--no-catalog leaves it out)",
                new HostPort(client.endpoint().host(), client.endpoint().port()),
                store,
                "");
        return new Catalog(new ConsulApi(member, namespace));
    }

    private Server member(String name, HostPort port, Credentials store, String tokenPrefix) {
        if (store.hasToken()) {
            store.requireConfidential(new Endpoint(port.host(), port.port()));
        }
        Supplier<String> renewed = store.renewedToken();
        Supplier<String> credential = () -> {
            String token = renewed == null ? store.token() : renewed.get();
            return token == null ? "" : tokenPrefix + token;
        };
        return new Server(
                name, port, store.tls(), Objects.requireNonNullElse(store.serverName(), port.host()), credential, (int)
                        cluster.timeoutMillis());
    }
}
