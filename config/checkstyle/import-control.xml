<?xml version="1.0"?>
<!DOCTYPE import-control PUBLIC "-//Checkstyle//DTD ImportControl Configuration 1.4//EN"
    "https://checkstyle.org/dtds/import_control_1_4.dtd">
<!-- The POMs say which module may use which. These rules are the boundaries inside a module. -->
<import-control pkg="dev.store" strategyOnMismatch="allowed">
  <subpackage name="raft" strategyOnMismatch="allowed">
    <!-- The server provides the connections. -->
    <disallow pkg="io.grpc"/>
    <disallow pkg="org.apache.ratis"/>
    <subpackage name="consensus" strategyOnMismatch="allowed">
      <!-- The only code that uses Ratis. -->
      <allow pkg="org.apache.ratis"/>
      <subpackage name="(ratis|founding)" regex="true" strategyOnMismatch="allowed">
        <disallow pkg="dev\.store\.raft\.consensus\.(recovery|health|membership)" regex="true"/>
      </subpackage>
    </subpackage>
    <subpackage name="keyspace" strategyOnMismatch="allowed">
      <!-- The deterministic state machine uses neither consensus nor logging. -->
      <disallow pkg="org.apache.ratis"/>
      <disallow pkg="org.slf4j"/>
    </subpackage>
  </subpackage>

  <subpackage name="cli" strategyOnMismatch="allowed">
    <!-- Only tests may use Netty, to start a server like a real member. -->
    <allow class="io.grpc.netty.NettyServerBuilder"/>
    <disallow pkg="io.grpc.netty"/>
  </subpackage>

  <!-- Spring is optional, so it stays in its package. -->
  <subpackage name="testing" strategyOnMismatch="allowed">
    <disallow pkg="org.springframework"/>
    <subpackage name="spring">
      <allow pkg="org.springframework"/>
    </subpackage>
  </subpackage>
</import-control>
