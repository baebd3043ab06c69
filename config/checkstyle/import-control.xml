<?xml version="1.0"?>
<!DOCTYPE import-control PUBLIC "-//Checkstyle//DTD ImportControl Configuration 1.4//EN"
    "https://checkstyle.org/dtds/import_control_1_4.dtd">
<!--
  THINK HARD ABOUT THE LAYERING OF THE PROJECT BEFORE CHANGING THIS FILE.

  store-api <- store-raft <- store-server; store-cli, jepsen-tests and the starter for Spring see store-api only; bench sees store-api and
  store-raft. Data comes back up only through a listener registered at start.
-->
<import-control pkg="dev.store" strategyOnMismatch="allowed">
  <disallow pkg="dev.store"/>

  <subpackage name="api" strategyOnMismatch="allowed">
    <allow pkg="dev.store.api"/>
    <disallow pkg="org.apache.ratis"/>
    <disallow pkg="org.rocksdb"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <subpackage name="raft" strategyOnMismatch="allowed">
    <allow pkg="dev.store.raft"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
    <!-- No sockets of its own. -->
    <disallow pkg="io.grpc"/>
    <disallow pkg="org.apache.ratis"/>
    <subpackage name="consensus" strategyOnMismatch="allowed">
      <!-- The one door to Ratis. From top to bottom, none of its packages imports one above it. -->
      <allow pkg="org.apache.ratis"/>
      <subpackage name="replication" strategyOnMismatch="allowed">
        <disallow pkg="dev.store.raft.consensus.membership"/>
      </subpackage>
      <subpackage name="(snapshot|proposal|read|transport)" regex="true" strategyOnMismatch="allowed">
        <disallow pkg="dev\.store\.raft\.consensus\.(membership|replication)" regex="true"/>
      </subpackage>
      <subpackage name="(leadership|log)" regex="true" strategyOnMismatch="allowed">
        <disallow regex="true"
            pkg="dev\.store\.raft\.consensus\.(membership|replication|snapshot|proposal|read|transport)"/>
      </subpackage>
      <subpackage name="(folder|internals)" regex="true" strategyOnMismatch="allowed">
        <disallow regex="true"
            pkg="dev\.store\.raft\.consensus\.(membership|replication|snapshot|proposal|read|transport|leadership|log)"/>
      </subpackage>
    </subpackage>
    <subpackage name="keyspace" strategyOnMismatch="allowed">
      <!-- The deterministic core: it knows neither consensus nor logging. -->
      <disallow pkg="org.apache.ratis"/>
      <disallow pkg="org.slf4j"/>
    </subpackage>
  </subpackage>

  <!--
    The server: settings <- tls <- edge <- records (<- accounts, quotas, steering), members, watches, snapshots, http, metrics
    <- face <- each face <- the node itself.
    A new package is a face: it sees what lies beneath, and no other face. What two need goes beneath them, or is asked for
    over the calls that clients make.
  -->
  <subpackage name="server" strategyOnMismatch="allowed">
    <disallow pkg="dev.store.server.compat.etcd.v3"/>
    <disallow pkg="dev.store.server.compat.xds.v3"/>
    <allow pkg="dev.store.server" local-only="true"/>
    <allow pkg="dev\.store\.server\.(settings|tls|edge|records|accounts|quotas|gray|springfiles|steering|member|peer|watch|snapshots|http|metrics|face)" regex="true"/>
    <!-- Of tests only. -->
    <allow pkg="dev.store.server.testing"/>
    <allow class="dev.store.server.process.training.FreePorts"/>
    <disallow pkg="dev.store.server"/>
    <allow pkg="dev.store.raft"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>

    <subpackage name="settings">
      <allow pkg="dev\.store\.server\.(settings|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="(gray|springfiles)" regex="true">
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="tls">
      <allow pkg="dev\.store\.server\.(settings|tls|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="edge">
      <allow pkg="dev\.store\.server\.(settings|tls|edge|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="(records|member|watch|snapshots|http)" regex="true">
      <allow pkg="dev\.store\.server\.(settings|tls|edge|peer|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="(accounts|quotas|steering)" regex="true">
      <allow pkg="dev\.store\.server\.(settings|tls|edge|records|gray|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="metrics">
      <allow pkg="dev\.store\.server\.(metrics|edge|http|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="tracing">
      <allow pkg="dev\.store\.server\.(tracing|settings|edge|http|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>

    <subpackage name="(training|testing)" regex="true">
      <!-- They start nodes. -->
      <allow class="dev.store.server.StoreServer"/>
      <allow class="dev.store.server.ServerMain"/>
    </subpackage>

    <!-- Static imports name their own package. -->
    <subpackage name="configuration">
      <allow pkg="dev.store.server.service.configuration"/>
    </subpackage>
    <subpackage name="discovery">
      <allow pkg="dev.store.server.service.discovery"/>
    </subpackage>
    <subpackage name="keys">
      <allow pkg="dev.store.server.service.kv"/>
    </subpackage>
    <subpackage name="locks">
      <allow pkg="dev.store.server.service.locks"/>
    </subpackage>
    <subpackage name="maintenance">
      <allow pkg="dev.store.server.service.maintenance"/>
    </subpackage>
    <subpackage name="retention">
      <allow pkg="dev.store.server.service.maintenance.compaction"/>
    </subpackage>

    <subpackage name="consul">
      <!-- A guest: it makes the calls that clients make, and sees nothing of who answers them. -->
      <allow pkg="dev\.store\.server\.(consul|edge|http|face|testing)" regex="true"/>
      <allow class="dev.store.raft.access.ConsulKeys"/>
      <allow class="dev.store.server.settings.ConsulSettings"/>
      <allow class="dev\.store\.server\.records\.(Instances|KnownInstance|KnownServices?)" regex="true"/>
      <disallow pkg="dev.store.server"/>
      <disallow pkg="dev.store.raft"/>
      <!-- The exception: these look up what a caller with narrow permissions cannot read through a call. -->
      <file name="(Backend|Permissions|ConsulModule|LocalMember|SessionMonitor|SessionInvalidator)" regex="true">
        <allow pkg="dev.store.server.core.records"/>
        <allow pkg="dev.store.raft"/>
      </file>
    </subpackage>
    <subpackage name="spring">
      <!-- A guest, as Consul's interface. -->
      <allow pkg="dev\.store\.server\.(spring|springfiles|edge|http|face|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
      <disallow pkg="dev.store.raft"/>
    </subpackage>
    <subpackage name="etcd">
      <!-- etcd's messages stay where they are translated. -->
      <allow pkg="dev.store.server.compat.etcd"/>
      <subpackage name="json">
        <!-- A guest: it sees the messages, and nothing of who answers them. -->
        <allow pkg="dev\.store\.server\.(etcd\.v3|edge|http|testing)" regex="true"/>
        <disallow pkg="dev.store.server"/>
        <disallow pkg="dev.store.raft"/>
      </subpackage>
    </subpackage>
    <subpackage name="rights">
      <!-- Tests only: they call every route that the adapters list. -->
      <allow class="dev.store.server.compat.consul.ConsulPaths"/>
      <allow class="dev.store.server.compat.etcd.json.GatewayPaths"/>
    </subpackage>
    <subpackage name="interfaces">
      <!-- Of tests only: it asks as clients do. -->
      <allow pkg="dev.store.server.compat.xds.v3"/>
    </subpackage>
    <subpackage name="xds">
      <!-- Envoy's messages stay where they are made. -->
      <allow pkg="dev.store.server.compat.xds"/>
    </subpackage>
  </subpackage>

  <subpackage name="cli" strategyOnMismatch="allowed">
    <allow pkg="dev.store.cli"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
    <!-- Only its tests can see Netty: they serve with what members serve with. -->
    <allow class="io.grpc.netty.NettyServerBuilder"/>
    <disallow pkg="io.grpc.netty"/>
  </subpackage>

  <subpackage name="spring" strategyOnMismatch="allowed">
    <allow pkg="dev.store.spring"/>
    <!-- Tests only. -->
    <allow pkg="dev.store.testing"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <!-- The server runs in a class loader of its own. JUnit and Spring are optional, so each stays in its package. -->
  <subpackage name="testing" strategyOnMismatch="allowed">
    <allow pkg="dev.store.testing"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
    <disallow pkg="org.springframework"/>
    <subpackage name="spring">
      <allow pkg="org.springframework"/>
    </subpackage>
  </subpackage>

  <subpackage name="repository" strategyOnMismatch="allowed">
    <allow pkg="dev.store.repository"/>
    <allow pkg="dev.store.testing"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <subpackage name="jepsen" strategyOnMismatch="allowed">
    <allow pkg="dev.store.jepsen"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <subpackage name="bench" strategyOnMismatch="allowed">
    <allow pkg="dev.store.bench"/>
    <allow pkg="dev.store.raft"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
  </subpackage>
</import-control>
