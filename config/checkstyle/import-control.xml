<?xml version="1.0"?>
<!DOCTYPE import-control PUBLIC "-//Checkstyle//DTD ImportControl Configuration 1.4//EN"
    "https://checkstyle.org/dtds/import_control_1_4.dtd">
<!--
  THINK HARD ABOUT THE LAYERING OF THE PROJECT BEFORE CHANGING THIS FILE.

  store-api <- store-raft <- store-server; store-cli, store-kubernetes, the test harness and the starter for Spring see store-api only.
  The process tests also see the harness, and bench sees the harness and store-raft.
  A lower layer calls a higher one only through a listener that was registered at start.
-->
<import-control pkg="dev.store" strategyOnMismatch="allowed">
  <disallow pkg="dev.store"/>

  <subpackage name="api" strategyOnMismatch="allowed">
    <allow pkg="dev.store.network"/>
    <allow pkg="dev.store.seeds"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="org.apache.ratis"/>
    <disallow pkg="org.rocksdb"/>
    <disallow pkg="dev.store"/>
    <!-- These tests of the client's internals need real members, so they are in store-server. -->
    <subpackage name="client">
      <file name="(Rebalancer|RoutineChanges)Test" regex="true">
        <allow pkg="dev.store.server.testing"/>
      </file>
    </subpackage>
  </subpackage>

  <subpackage name="example" strategyOnMismatch="allowed"/>

  <subpackage name="raft" strategyOnMismatch="allowed">
    <allow pkg="dev.store.network"/>
    <allow pkg="dev.store.seeds"/>
    <allow pkg="dev.store.raft"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
    <!-- The server provides the connections. -->
    <disallow pkg="io.grpc"/>
    <disallow pkg="org.apache.ratis"/>
    <subpackage name="consensus" strategyOnMismatch="allowed">
      <!-- The only code that uses Ratis. No subpackage imports one that is listed above it. -->
      <allow pkg="org.apache.ratis"/>
      <subpackage name="replication" strategyOnMismatch="allowed">
        <disallow pkg="dev.store.raft.consensus.health"/>
        <disallow pkg="dev.store.raft.consensus.membership"/>
      </subpackage>
      <subpackage name="(snapshot|proposal|read|transport)" regex="true" strategyOnMismatch="allowed">
        <disallow pkg="dev\.store\.raft\.consensus\.(health|membership|replication)" regex="true"/>
      </subpackage>
      <subpackage name="(leadership|log)" regex="true" strategyOnMismatch="allowed">
        <disallow regex="true"
            pkg="dev\.store\.raft\.consensus\.(health|membership|replication|snapshot|proposal|read|transport)"/>
      </subpackage>
      <subpackage name="(datadir|internals)" regex="true" strategyOnMismatch="allowed">
        <disallow regex="true"
            pkg="dev\.store\.raft\.consensus\.(health|membership|replication|snapshot|proposal|read|transport|leadership|log)"/>
      </subpackage>
    </subpackage>
    <subpackage name="keyspace" strategyOnMismatch="allowed">
      <!-- The deterministic state machine uses neither consensus nor logging. -->
      <disallow pkg="org.apache.ratis"/>
      <disallow pkg="org.slf4j"/>
    </subpackage>
  </subpackage>

  <!--
    Imports point down this list: the entry points and process, console, compat, service, core. The package settings belongs to
    core. A service imports no other service, and an adapter imports no other adapter and no service: what two of them share
    lives in core. Each service and adapter has one line below that lets it import its own packages.
  -->
  <subpackage name="server" strategyOnMismatch="allowed">
    <allow pkg="dev.store.released"/>
    <allow pkg="dev.store.network"/>
    <allow pkg="dev.store.seeds"/>
    <allow pkg="dev.store.server"/>
    <allow pkg="dev.store.raft"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>

    <subpackage name="(core|settings)" regex="true">
      <allow pkg="dev\.store\.server\.(core|settings|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="console">
      <allow pkg="dev.store.server.console"/>
      <allow pkg="dev\.store\.server\.(core|settings|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
    </subpackage>
    <subpackage name="service">
      <allow pkg="dev\.store\.server\.(core|settings|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
      <subpackage name="access"><allow pkg="dev.store.server.service.access"/></subpackage>
      <subpackage name="audit"><allow pkg="dev.store.server.service.audit"/></subpackage>
      <subpackage name="backup"><allow pkg="dev.store.server.service.backup"/></subpackage>
      <subpackage name="configuration"><allow pkg="dev.store.server.service.configuration"/></subpackage>
      <subpackage name="discovery"><allow pkg="dev.store.server.service.discovery"/></subpackage>
      <subpackage name="kv"><allow pkg="dev.store.server.service.kv"/></subpackage>
      <subpackage name="events"><allow pkg="dev.store.server.service.events"/></subpackage>
      <subpackage name="imports"><allow pkg="dev.store.server.service.imports"/></subpackage>
      <subpackage name="locks"><allow pkg="dev.store.server.service.locks"/></subpackage>
      <subpackage name="maintenance"><allow pkg="dev.store.server.service.maintenance"/></subpackage>
      <subpackage name="quota"><allow pkg="dev.store.server.service.quota"/></subpackage>
      <subpackage name="regions"><allow pkg="dev.store.server.service.regions"/></subpackage>
      <subpackage name="subscription"><allow pkg="dev.store.server.service.subscription"/></subpackage>
      <subpackage name="traffic"><allow pkg="dev.store.server.service.traffic"/></subpackage>
    </subpackage>
    <subpackage name="compat">
      <allow pkg="dev\.store\.server\.(core|settings|testing)" regex="true"/>
      <disallow pkg="dev.store.server"/>
      <subpackage name="consul"><allow pkg="dev.store.server.compat.consul"/></subpackage>
      <subpackage name="dns"><allow pkg="dev.store.server.compat.dns"/></subpackage>
      <subpackage name="zookeeper"><allow pkg="dev.store.server.compat.zookeeper"/></subpackage>
      <subpackage name="etcd"><allow pkg="dev.store.server.compat.etcd"/></subpackage>
      <subpackage name="eureka"><allow pkg="dev.store.server.compat.eureka"/></subpackage>
      <subpackage name="spring"><allow pkg="dev.store.server.compat.spring"/></subpackage>
      <subpackage name="xds"><allow pkg="dev.store.server.compat.xds"/></subpackage>
    </subpackage>
  </subpackage>

  <subpackage name="cli" strategyOnMismatch="allowed">
    <allow pkg="dev.store.released"/>
    <allow pkg="dev.store.seeds"/>
    <allow pkg="dev.store.cli"/>
    <!-- The generated messages of etcd, for `store migrate`. -->
    <allow pkg="dev.store.server.etcd.v3"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
    <!-- Only tests may use Netty, to start a server like a real member. -->
    <allow class="io.grpc.netty.NettyServerBuilder"/>
    <disallow pkg="io.grpc.netty"/>
  </subpackage>

  <subpackage name="kubernetes" strategyOnMismatch="allowed">
    <allow pkg="dev.store.kubernetes"/>
    <allow pkg="dev.store.api"/>
    <allow pkg="dev.store.seeds"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <subpackage name="spring" strategyOnMismatch="allowed">
    <allow pkg="dev.store.spring"/>
    <!-- Tests only. -->
    <allow pkg="dev.store.harness"/>
    <allow pkg="dev.store.testing"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <!-- The server runs in a separate class loader. JUnit and Spring are optional, so each stays in its package. -->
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

  <subpackage name="harness" strategyOnMismatch="allowed">
    <allow pkg="dev.store.harness"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <subpackage name="e2e" strategyOnMismatch="allowed">
    <allow pkg="dev.store.released"/>
    <allow pkg="dev.store.e2e"/>
    <allow pkg="dev.store.harness"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <subpackage name="compat" strategyOnMismatch="allowed">
    <allow pkg="dev.store.compat"/>
    <allow pkg="dev.store.harness"/>
    <allow pkg="dev.store.api"/>
    <allow pkg="dev.store.network"/>
    <allow pkg="dev.store.seeds"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <subpackage name="jepsen" strategyOnMismatch="allowed">
    <allow pkg="dev.store.jepsen"/>
    <allow pkg="dev.store.harness"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
  </subpackage>

  <subpackage name="bench" strategyOnMismatch="allowed">
    <allow pkg="dev.store.bench"/>
    <allow pkg="dev.store.harness"/>
    <allow pkg="dev.store.network"/>
    <allow pkg="dev.store.raft"/>
    <allow pkg="dev.store.api"/>
    <disallow pkg="dev.store"/>
  </subpackage>
</import-control>
