package dev.store.api;

import java.time.Duration;

/** The limits of the public API. They are documented in docs/reference/limits.md. */
public final class Limits {
    /** Longest key, in bytes. */
    public static final int KEY_BYTES = 4 * 1024;

    /** Longest value that this interface writes, in bytes. etcd clients can store values up to {@link #REQUEST_BYTES}. */
    public static final int VALUE_BYTES = 1024 * 1024;

    /** Largest request message, in bytes. */
    public static final int REQUEST_BYTES = 1536 * 1024;

    /** Longest name of a namespace or member, in characters. */
    public static final int NAME_CHARACTERS = 63;

    /** Most operations (or compares) of a transaction, with those of nested ones along any path. */
    public static final int TXN_OPERATIONS = 128;

    /** Deepest nesting of transactions; 1 is a transaction without nested ones. */
    public static final int TXN_DEPTH = 4;

    /** The keys or znodes of one import batch, and its leases. */
    public static final int IMPORT_ENTRIES = 1_000;

    /** The highest revision to which an import raises a cluster. It leaves as many again that JavaScript can represent. */
    public static final long IMPORT_REVISION = 1L << 52;

    /** Most entries of one page of a range. */
    public static final int PAGE_ENTRIES = 10_000;

    /** Most bytes of one page of a range. */
    public static final int PAGE_BYTES = 4 * 1024 * 1024;

    /** Page size in bytes if the request specifies none. */
    public static final int DEFAULT_PAGE_BYTES = 1024 * 1024;

    /** Most entries that a range may match if it is not sorted by key. */
    public static final int SORTED_ENTRIES = 100_000;

    /** Most keys that one call of a key search examines. */
    public static final int SEARCHED_KEYS = 50_000;

    /** Most bytes of previous entries, or of range results, in the response to one write. */
    public static final int RESULT_BYTES = 4 * 1024 * 1024;

    /** Most keys that one write changes. */
    public static final int WRITE_KEYS = 500_000;

    /**
     * Most bytes that one write changes. Each key counts as its length plus 64, and each value that is put counts as
     * three times its length.
     */
    public static final int WRITE_BYTES = 128 * 1024 * 1024;

    /** Largest response that is kept to deduplicate a retry, in bytes. */
    public static final int KEPT_ANSWER_BYTES = 64 * 1024;

    /** Shortest time to live of a lease. */
    public static final Duration LEASE_TTL_MIN = Duration.ofSeconds(1);

    /** Longest time to live of a lease. */
    public static final Duration LEASE_TTL_MAX = Duration.ofDays(365);

    /** Most leases of a cluster, for each 512 MiB of the leader's heap. */
    public static final int LEASES = 300_000;

    /** Most keys attached to one lease. */
    public static final int LEASE_KEYS = 10_000;

    /** Most leases in one keepalive message. */
    public static final int KEEPALIVE_LEASES = 10_000;

    /** Most watches on one stream. etcd's Go client puts all its watches on one. */
    public static final int WATCHES_PER_STREAM = 100_000;

    /** Most watches on one member, for each 512 MiB of heap. */
    public static final int WATCHES_PER_MEMBER = 100_000;

    /** Shortest interval of progress notifications. */
    public static final Duration PROGRESS_INTERVAL_MIN = Duration.ofMillis(100);

    /** Longest interval of progress notifications. */
    public static final Duration PROGRESS_INTERVAL_MAX = Duration.ofHours(1);

    /** Longest lifetime of a streamed range. */
    public static final Duration STREAM_LIFE = Duration.ofMinutes(5);

    /** How long the responses to a client's writes are kept for deduplication after its last write. */
    public static final Duration OPERATION_MEMORY = Duration.ofMinutes(10);

    /** Most responses kept for one client, and therefore the most writes that it may have in flight. */
    public static final int OPERATIONS_PER_CLIENT = 4_096;

    /** Longest name of a service, port, zone, region or metadata entry, and longest version, in characters. */
    public static final int DISCOVERY_NAME_CHARACTERS = 128;

    /** Longest id of an instance, and longest name of a node or check, in characters. */
    public static final int INSTANCE_ID_CHARACTERS = 512;

    /** Longest address of an instance, in characters. */
    public static final int INSTANCE_ADDRESS_CHARACTERS = 253;

    /** Most ports of an instance. */
    public static final int INSTANCE_PORTS = 16;

    /** Greatest weight of an instance. */
    public static final int INSTANCE_WEIGHT = 6_553_500;

    /** Most tags of an instance. */
    public static final int INSTANCE_TAGS = 1_024;

    /** Longest tag of an instance, in characters. */
    public static final int TAG_CHARACTERS = 4_096;

    /** Most entries of an instance's metadata, and most adapter fields of an instance or check. */
    public static final int INSTANCE_METADATA = 256;

    /** Longest value of an instance's metadata, in characters. */
    public static final int METADATA_VALUE_CHARACTERS = 4_096;

    /** Most checks of an instance, without its heartbeat. */
    public static final int INSTANCE_CHECKS = 64;

    /** Most bytes of an instance, encoded. */
    public static final int INSTANCE_BYTES = 64 * 1024;

    /** Longest time to live of an ephemeral instance. */
    public static final Duration INSTANCE_TTL_MAX = Duration.ofDays(1);

    /** Longest time after which a critical instance is removed. */
    public static final Duration DEREGISTER_AFTER_MAX = Duration.ofDays(30);

    /** Most bytes of the output of a check; longer output is truncated. */
    public static final int CHECK_OUTPUT_BYTES = 4 * 1024;

    /** Most instances of one service. */
    public static final int SERVICE_INSTANCES = 10_000;

    /** Most bytes of one {@code Resolve} response; larger results must be read in pages. */
    public static final int RESOLVE_BYTES = 16 * 1024 * 1024 - 64 * 1024;

    /** Most instances in one heartbeat message. */
    public static final int HEARTBEAT_INSTANCES = 1_000;

    /** Most services that a watcher reports as already known when it resumes. */
    public static final int SERVICE_WATCH_KNOWN = 10_000;

    /** Most subscriptions on one multiplexed stream, and most commands in one of its requests. */
    public static final int SUBSCRIPTIONS_PER_STREAM = 10_000;

    /** Most resources of one type that an xDS client subscribes to on a stream. */
    public static final int XDS_RESOURCES = 10_000;

    /** Clients that a rollout status lists by name. All clients are counted. */
    public static final int XDS_ROLLOUT_CLIENTS = 100;
    /** Longest group or name of a configuration entry, in characters. */
    public static final int CONFIG_NAME_CHARACTERS = 128;

    /** Longest instance id of a subscriber, in characters. The name of any registered instance, SERVICE/NODE/ID, fits. */
    public static final int CONFIG_INSTANCE_CHARACTERS = DISCOVERY_NAME_CHARACTERS + 2 * (1 + INSTANCE_ID_CHARACTERS);

    /** Longest content of a configuration entry, in bytes. */
    public static final int CONFIG_CONTENT_BYTES = 960 * 1024;

    /** Most entries of one publication or deletion. */
    public static final int CONFIG_RELEASE_ENTRIES = 64;

    /** Most entries and schemas that one step of a plan changes atomically. */
    public static final int CONFIG_STEP_CHANGES = 256;

    /** Steps of a plan that is released in stages. */
    public static final int CONFIG_STAGED_STEPS = 40;

    /** Stages of a release. */
    public static final int CONFIG_STAGES = 20;

    /** Instances that one stage of a release selects or watches. */
    public static final int CONFIG_STAGE_INSTANCES = 10_000;

    /** Unfinished staged releases of a namespace, and also the finished ones that it keeps. */
    public static final int CONFIG_STAGED_RELEASES = 100;

    /** Most parts in which the source of a plan is sent. */
    public static final int CONFIG_PLAN_PARTS = 1_000;

    /** Most labels of an entry, an instance or a rule. */
    public static final int CONFIG_LABELS = 32;

    /** Longest name of a label, in characters. */
    public static final int CONFIG_LABEL_NAME_CHARACTERS = 63;

    /** Longest value of a label, in characters. */
    public static final int CONFIG_LABEL_VALUE_CHARACTERS = 255;

    /** Longest description, comment, search pattern or rollout error message, in characters. */
    public static final int CONFIG_TEXT_CHARACTERS = 1_024;

    /** Most versions of an entry that can be kept. */
    public static final int CONFIG_VERSIONS_MAX = 10_000;

    /** Number of versions of an entry that are retained by default. */
    public static final int CONFIG_VERSIONS_DEFAULT = 100;

    /** Days for which a deleted entry is kept if no retention policy covers it. */
    public static final int CONFIG_DELETED_DAYS = 30;

    /** Longest schema, in bytes. */
    public static final int CONFIG_SCHEMA_BYTES = 256 * 1024;

    /** Most entries, versions or matches of one page. */
    public static final int CONFIG_PAGE_ENTRIES = 1_000;

    /** Deepest nesting of structured content. */
    public static final int CONFIG_CONTENT_DEPTH = 200;

    /** Most values in structured content, after YAML aliases are expanded. */
    public static final int CONFIG_CONTENT_VALUES = 200_000;

    /** Largest size of structured content as JSON, in bytes, after YAML aliases are expanded. */
    public static final int CONFIG_TREE_BYTES = 4 * CONFIG_CONTENT_BYTES;

    /** Deepest nesting of placeholders. */
    public static final int CONFIG_PLACEHOLDER_DEPTH = 16;

    /** Most placeholders that one read replaces. */
    public static final int CONFIG_PLACEHOLDERS = 1_000;

    /** Most entries that one subscription names. */
    public static final int CONFIG_SUBSCRIPTION_ENTRIES = 1_000;

    /** Most groups that one subscription names. */
    public static final int CONFIG_SUBSCRIPTION_GROUPS = 100;

    /** Most known versions with which a subscription begins. */
    public static final int CONFIG_SUBSCRIPTION_KNOWN = 10_000;

    /** Most pairs of a subscribed entry and an entry that its placeholders use, in one resolved subscription. */
    public static final int CONFIG_SUBSCRIPTION_USES = 20_000;

    /** Longest resolution id, in characters. */
    public static final int CONFIG_RESOLUTION_CHARACTERS = 32_768;

    /** Most changes queued for a subscriber. Beyond that, the subscriber skips to the current state. */
    public static final int CONFIG_SUBSCRIBER_QUEUE = 1_024;

    /** Most instance ids in a canary rule. */
    public static final int CONFIG_RULE_INSTANCES = 1_000;

    /** Most address ranges in a canary rule. */
    public static final int CONFIG_RULE_RANGES = 100;

    /** Most rejections that a canary release can wait for before it aborts by itself. */
    public static final int CONFIG_AUTO_ABORT_INSTANCES = 100;

    /** Most approval rules of a namespace. */
    public static final int APPROVAL_RULES = 1_000;

    /** Most open change requests of a namespace. */
    public static final int OPEN_CHANGE_REQUESTS = 1_000;

    /** Most open change requests of one requester in a namespace. */
    public static final int OPEN_CHANGE_REQUESTS_PER_REQUESTER = 200;

    /** The number of closed change requests that a namespace retains. */
    public static final int CLOSED_CHANGE_REQUESTS = 1_000;
    /** Longest name of a lock, election, barrier or latch, and of an owner, in characters. */
    public static final int LOCK_NAME_CHARACTERS = 128;

    /** Longest value that a lock holder or an elected leader publishes, in bytes. */
    public static final int LOCK_VALUE_BYTES = 4 * 1024;

    /** Most permits of a semaphore. */
    public static final int SEMAPHORE_PERMITS = 10_000;

    /** Most holders and waiters of one lock. */
    public static final int LOCK_QUEUE = 10_000;

    /** Most calls that wait for locks, barriers and latches on one member, for each 512 MiB of heap. */
    public static final int LOCK_WAITS_PER_MEMBER = 100_000;

    /** Longest wait for a lock, barrier or latch in one call. */
    public static final Duration LOCK_WAIT_MAX = Duration.ofDays(1);

    /** Most locks that one put, deletion or transaction may require. */
    public static final int LOCK_GUARDS = 16;

    /** Most parties of a barrier. */
    public static final int BARRIER_PARTIES = 1_000;

    /** Highest count of a latch. */
    public static final int LATCH_COUNT = 1_000_000_000;

    /** Most bytes of a traffic policy, encoded. */
    public static final int TRAFFIC_POLICY_BYTES = 64 * 1024;

    /** Most subsets of a traffic policy. */
    public static final int TRAFFIC_SUBSETS = 64;

    /** Most routes of a traffic policy. */
    public static final int TRAFFIC_ROUTES = 256;

    /** Most matches of a route. */
    public static final int TRAFFIC_MATCHES = 32;

    /** Most targets of a route. */
    public static final int TRAFFIC_TARGETS = 32;

    /** Most conditions of all matches of a traffic policy. */
    public static final int TRAFFIC_CONDITIONS = 4_096;

    /** Most headers that a route sets and adds, in requests or in responses. */
    public static final int TRAFFIC_HEADERS = 100;

    /** Most authorization rules of a traffic policy. */
    public static final int TRAFFIC_CALLER_RULES = 256;

    /** Most inbound listeners of a sidecar. */
    public static final int XDS_INBOUND_PORTS = 16;

    /** Most local ports of a proxy that lead to TCP services. */
    public static final int XDS_TCP_PORTS = 256;

    /** Access logs of a proxy. */
    public static final int XDS_ACCESS_LOGS = 4;

    /** Bytes of a file path or an address in the telemetry options of a proxy. */
    public static final int XDS_TELEMETRY_BYTES = 1_024;

    /** Most bytes of the id and labels by which canary releases of traffic policies select a caller. */
    public static final int TRAFFIC_CALLER_BYTES = 1_024;

    /** Most bytes of a traffic policy's routes once they are repeated for each of its matches and hosts, as proxies need them. */
    public static final int TRAFFIC_PROXY_BYTES = 4 * 1024 * 1024;

    /** Most instructions of a traffic policy's compiled regular expressions, estimated over all copies that a proxy needs. */
    public static final int TRAFFIC_REGEX_INSTRUCTIONS = 10_000_000;

    /** Most distinct targets and mirrors of a traffic policy. Each is a cluster in every proxy. */
    public static final int TRAFFIC_DESTINATIONS = 1_024;

    /** Most policies of other services whose routes one call passes through. */
    public static final int TRAFFIC_MERGED_DEPTH = 4;

    /** Most bytes of the routes that a traffic policy takes from the policies of its targets. */
    public static final int TRAFFIC_MERGED_BYTES = 512 * 1024;

    /** Most bytes of a request body that a proxy buffers so that it can retry the request. */
    public static final int TRAFFIC_RETRY_BODY_BYTES = 16 * 1024 * 1024;

    /** Most subscribers of a service that are named for each level of support of traffic policies. */
    public static final int TRAFFIC_NAMED_SUBSCRIBERS = 20;

    /** The most groups of callers in the description of a service. */
    public static final int SERVICE_LISTED_CALLERS = 1_000;

    /** The most bytes of failing checks in the description of a service. */
    public static final int SERVICE_LISTED_CHECK_BYTES = 2 << 20;

    /** The most bytes of configuration versions that one member adds to the description of a service. */
    public static final int SERVICE_LISTED_VERSION_BYTES = 2 << 20;

    /** Most services that one watch of traffic policies names. */
    public static final int TRAFFIC_WATCH_SERVICES = 1_000;

    /** Most bytes of a gateway, encoded. */
    public static final int GATEWAY_BYTES = 256 * 1024;

    /** Most listeners of a gateway. */
    public static final int GATEWAY_LISTENERS = 16;

    /** Most hosts of a gateway. */
    public static final int GATEWAY_HOSTS = 64;

    /** Most names of one host of a gateway. */
    public static final int GATEWAY_HOST_NAMES = 64;

    /** Most routes of a gateway, in all its hosts. */
    public static final int GATEWAY_ROUTES = 1_024;

    /** Most JWT issuers of a gateway. */
    public static final int GATEWAY_ISSUERS = 16;

    /** Most audiences or claim headers of an issuer, and most items of a CORS list. */
    public static final int GATEWAY_LIST_ITEMS = 64;

    /** Most rate limits of a gateway, of a host or of a route. */
    public static final int GATEWAY_RATE_LIMITS = 4;

    /** Most header values or client addresses for which a proxy keeps the buckets of one rate limit. */
    public static final int GATEWAY_RATE_LIMIT_KEYS = 10_000;

    /** Most trusted proxies in front of a gateway. */
    public static final int GATEWAY_TRUSTED_HOPS = 16;

    /** Most bytes in the body of a fixed response. */
    public static final int GATEWAY_RESPONSE_BYTES = 4_096;

    /** Highest limit on the size of a request that a gateway can set, in bytes. */
    public static final int GATEWAY_REQUEST_BYTES = 1024 * 1024 * 1024;

    /** Most bytes of the routes of a gateway, merged with the policies of its targets. Each route has an equal share. */
    public static final int GATEWAY_MERGED_BYTES = 32 * 1024 * 1024;

    /** Most bytes of keys and values in one page of an etcd range that has a limit and is in key order. */
    public static final int ETCD_RANGE_BYTES = 64 * 1024 * 1024;

    /** Most bytes of keys and values in the response to any other etcd range, on a member with enough memory. */
    public static final int ETCD_WHOLE_RANGE_BYTES = 1024 * 1024 * 1024;

    /** Most bytes of previous entries and range results in the response to one etcd write. */
    public static final int ETCD_RESULT_BYTES = 32 * 1024 * 1024;

    /** Deepest nesting of etcd transactions; 1 is a transaction without nested ones. */
    public static final int ETCD_TXN_DEPTH = 32;

    /** The size of a request of a ZooKeeper client. This is ZooKeeper's default for {@code jute.maxbuffer}. */
    public static final int ZOOKEEPER_REQUEST_BYTES = 1024 * 1024 - 1;

    /** The number of ZooKeeper identities of one connection, including its address. */
    public static final int ZOOKEEPER_IDENTITIES = 32;

    /** The size of a znode's path in UTF-8. */
    public static final int ZNODE_PATH_BYTES = KEY_BYTES - 2;

    /** The number of entries in the ACL of a znode. */
    public static final int ZNODE_ACL_ENTRIES = 1_024;

    /** The size of the existing znodes that one multi reads or changes, without those that it deletes. */
    public static final int ZNODE_MULTI_BYTES = 32 * 1024 * 1024;

    /** Longest name of a user, in characters. */
    public static final int USER_NAME_CHARACTERS = 255;

    /** Longest name of a role or token, in characters. */
    public static final int ACCESS_NAME_CHARACTERS = 64;

    /** Most users of a cluster. */
    public static final int USERS = 10_000;

    /** Most roles of a cluster, not counting the built-in ones. */
    public static final int ROLES = 1_000;

    /** Most roles of a user or token. */
    public static final int ROLES_PER_USER = 32;

    /** Most grants of a role. */
    public static final int GRANTS_PER_ROLE = 256;

    /** Most bytes of a role, encoded. */
    public static final int ROLE_BYTES = 32 * 1024;

    /** Most changes of one application of a setup. */
    public static final int SETUP_CHANGES = 1_000;

    /** Most bytes of a setup file, and of the changes of one application. */
    public static final int SETUP_BYTES = 1024 * 1024;

    /** Most service tokens of a cluster. */
    public static final int TOKENS = 10_000;

    /** Most live logins of a user from one interface and IP address. */
    public static final int LOGINS_PER_USER = 100;

    /** Most live logins of a cluster, for each 512 MiB of heap. */
    public static final int LOGINS = 100_000;

    /** Shortest lifetime of a login token. */
    public static final Duration LOGIN_TTL_MIN = Duration.ofMinutes(1);

    /** Longest lifetime of a login token. */
    public static final Duration LOGIN_TTL_MAX = Duration.ofDays(30);

    /** Shortest password, in bytes. */
    public static final int PASSWORD_BYTES_MIN = 8;

    /** Longest password, in bytes. */
    public static final int PASSWORD_BYTES_MAX = 1_024;

    private Limits() {}
}
