<?xml version="1.0" encoding="UTF-8"?>
<included>
  <statusListener class="io.fluxkeeper.server.LogTrouble"/>
  <!-- The audit log, enabled by the configuration key "audit". Lines arrive formatted, including the timestamp. -->
  <appender name="audit" class="io.fluxkeeper.server.process.AuditAppender">
    <file>${fluxkeeper.audit.file}</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${fluxkeeper.audit.file}.%d{yyyy-MM-dd,UTC}.%i.gz</fileNamePattern>
      <maxFileSize>50MB</maxFileSize>
      <maxHistory>90</maxHistory>
      <totalSizeCap>500MB</totalSizeCap>
    </rollingPolicy>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.fluxkeeper.audit" level="INFO" additivity="false">
    <appender-ref ref="audit"/>
  </logger>
</included>
