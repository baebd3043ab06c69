<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSX, UTC} %-5level %msg%n%ex{0}</pattern>
    </encoder>
  </appender>
  <logger name="dev.store" level="INFO"/>
  <!-- Warns that it cannot close each WebSocket that the API server has already dropped. -->
  <logger name="io.fabric8.kubernetes.client.jdkhttp.JdkWebSocketImpl" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
