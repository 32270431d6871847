@echo off
rem fluxkeeper server ...   runs a peer
rem fluxkeeper secret ...   prints a new secret for an ensemble
rem fluxkeeper backup ...   saves the state of a running ensemble
rem fluxkeeper ...          reads, writes and watches znodes
setlocal DisableDelayedExpansion

rem The variables have a prefix, because the programs that "lock" and "watch" run inherit them.
set "_FK_BIN=%~dp0"
set "_FK_JAVA=java"
if defined JAVA_HOME set "_FK_JAVA=%JAVA_HOME%\bin\java"

rem The JVM would warn that RSocket uses sun.misc.Unsafe.
set "_FK_QUIET=-Dsun.misc.unsafe.memory.access=allow"

rem No collector is named here, because the JVM would not start if the user's options named another.
if /i "%~1"=="server" goto server
if "%~1"=="backup" goto tool
if "%~1"=="secret" goto tool
"%_FK_JAVA%" %_FK_QUIET% "@%_FK_BIN%cli.options" %FLUXKEEPER_OPTS% -jar "%_FK_BIN%..\lib\fluxkeeper-cli.jar" %*
exit /b %ERRORLEVEL%

:tool
"%_FK_JAVA%" %_FK_QUIET% "@%_FK_BIN%cli.options" -jar "%_FK_BIN%..\lib\fluxkeeper-server.jar" %*
exit /b %ERRORLEVEL%

:server
rem Strip the first argument, which may be quoted, by substitution. "shift" would split the others at "=" and ",".
set _FK_ARGS=%*
set _FK_ARGS=%_FK_ARGS:"server"=server%
set _FK_ARGS=%_FK_ARGS:*server=%
rem The JVM chooses G1 on all but the smallest machines.
"%_FK_JAVA%" %_FK_QUIET% "@%_FK_BIN%g1.options" "@%_FK_BIN%server.options" %FLUXKEEPER_SERVER_OPTS% -jar "%_FK_BIN%..\lib\fluxkeeper-server.jar" %_FK_ARGS%
exit /b %ERRORLEVEL%
