<?xml version="1.0" encoding="UTF-8"?>
<included>
  <!-- Append the exception and its causes to the message, each with its top stack frame only. Full stack traces
       would bury the following log lines. -->
  <property name="first.frames" value="%replace(%ex){'([\r\n]+\s+at [^\r\n]+)([\r\n]+\s+(at |\.\.\. )[^\r\n]*)+', '$1'}"/>
  <property name="no.rest" value="%replace(${first.frames}){'[\r\n]+\s+\.\.\. [^\r\n]*|\s+$', ''}"/>
  <property name="causes" value="%replace(%replace(${no.rest}){'[\r\n]+\s+at ', ' at '}){'[\r\n]+(?=\S)|^(?=\S)', '; '}"/>
  <!-- Messages quote clients, so characters that could start a line or control a terminal become question marks. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %replace(%msg${causes}){'[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]', '?'}%n%nopex</pattern>
    </encoder>
  </appender>
</included>
