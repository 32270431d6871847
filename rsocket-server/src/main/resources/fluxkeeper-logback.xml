<?xml version="1.0" encoding="UTF-8"?>
<!-- The server's logging, unless -Dlogback.configurationFile names another file. Not called logback.xml, so that a
     program that embeds the server keeps its logging configuration. -->
<configuration>
  <!-- Defines the appender "stderr", in the format that the configuration key log.format selects. -->
  <include resource="fluxkeeper-log-${fluxkeeper.log.format:-text}.xml"/>
  <logger name="io.fluxkeeper" level="${fluxkeeper.log:-INFO}"/>
  <!-- Off, because non-HTTP traffic to the WebSocket port could flood the log. It gets a 400 and is disconnected. -->
  <logger name="reactor.netty.http.server" level="OFF"/>
  <!-- Off, because a client's protocol errors are reported to that client, and peer links log why they close. -->
  <logger name="io.rsocket" level="OFF"/>
  <!-- Suppresses the warning that each failed TLS handshake causes after its connection has closed. -->
  <logger name="reactor.netty.channel.FluxReceive" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
  <!-- Last, so that a failure to open the audit log can be logged. -->
  <include resource="fluxkeeper-audit-${fluxkeeper.audit:-off}.xml"/>
</configuration>
