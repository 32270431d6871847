@echo off
rem fluxkeeper server ...   runs a peer
rem fluxkeeper ...          reads, writes and watches znodes
setlocal DisableDelayedExpansion

set "LIB=%~dp0..\lib"
set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java"

rem Since Java 24 the JVM warns that RSocket uses sun.misc.Unsafe. Older JVMs ignore this property.
set "QUIET=-Dsun.misc.unsafe.memory.access=allow"

if /i "%~1"=="server" goto server
"%JAVA%" %QUIET% "@%LIB%\..\bin\cli.options" -XX:+UseSerialGC %FLUXKEEPER_OPTS% -jar "%LIB%\fluxkeeper-cli.jar" %*
exit /b %ERRORLEVEL%

:server
rem Strip the first argument by substitution: "shift" does not change %*, and %2 splits at "=" and ",".
set ARGS=%*
set ARGS=%ARGS:*server=%
rem The JVM chooses the collector, which is G1 on all but the smallest machines.
"%JAVA%" %QUIET% "@%LIB%\..\bin\g1.options" "@%LIB%\..\bin\server.options" %FLUXKEEPER_SERVER_OPTS% -jar "%LIB%\fluxkeeper-server.jar" %ARGS%
exit /b %ERRORLEVEL%
