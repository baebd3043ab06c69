<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>bench: %level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- A client that waits for a node to come back says so every second. -->
  <logger name="org.apache.zookeeper.ClientCnxn" level="ERROR"/>
  <logger name="org.apache.zookeeper.ClientCnxnSocketNetty" level="ERROR"/>
  <!-- Each TLS connection without a client certificate causes a warning. -->
  <logger name="org.apache.zookeeper.common" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
