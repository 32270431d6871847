<?xml version="1.0" encoding="UTF-8"?>
<!-- How the executable logs, unless -Dlogback.configurationFile names another file. Not called logback.xml, so that a
     program that embeds the server keeps its own. -->
<configuration>
  <!-- The appender "stderr", as the key log.format says. -->
  <include resource="fluxkeeper-log-${fluxkeeper.log.format:-text}.xml"/>
  <logger name="io.fluxkeeper" level="${fluxkeeper.log:-INFO}"/>
  <!-- Whoever sends the WebSocket port what is not even HTTP could fill the log: it is answered 400 and closed. -->
  <logger name="reactor.netty.http.server" level="OFF"/>
  <!-- What a client does to its own connection is its own affair, and told to it; links between peers log their end. -->
  <logger name="io.rsocket" level="OFF"/>
  <!-- Likewise a warning for each failed TLS handshake, after its connection has ended. -->
  <logger name="reactor.netty.channel.FluxReceive" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
  <!-- Last, so that a failure to open the audit log can be logged. -->
  <include resource="fluxkeeper-audit-${fluxkeeper.audit:-off}.xml"/>
</configuration>
