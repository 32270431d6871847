#!/usr/bin/env bash
# Kills a job when the command line that holds its lock is killed or suspended. Must run in macOS's bash 3.2.
# $1 is the variable that marks the job's processes, and $2 the time to wait for the first line.
# Each line of input has the seconds that the lock is safe for, and the ids of the job's processes.
trap '' HUP INT QUIT TERM TSTP TTIN TTOU USR1 USR2 ALRM
ROUNDS_MAX=20
RELAY_SECONDS=1
EXIT_FIRED=3

children() {
  cat /proc/"$1"/task/*/children || pgrep -P "$1"
}

seconds=$2 known=
while read -r -t "$seconds" next processes; do
  seconds=$next known=$processes
done

# Suspend each process first, so that it cannot start another between the search and the kill.
stopped=' '
for ((round = 0; round < ROUNDS_MAX; round++)); do
  before=$stopped
  for process in $known $(grep -l -s -F "$1=" /proc/[0-9]*/environ); do
    process=${process//[^0-9]/}
    [[ $stopped == *" $process "* ]] && continue
    kill -STOP "$process"
    stopped+="$process "
    known+=" $(children "$process")"
  done
  [ "$stopped" != "$before" ] || break
done

# Another user's process can be reached only through its parent, such as sudo, which passes SIGTERM on.
wrappers=' ' others=
for process in $stopped; do
  for child in $(children "$process"); do
    kill -0 "$child" || wrappers+="$process "
  done
  [[ $wrappers == *" $process "* ]] || others+=" $process"
done
# shellcheck disable=SC2086 # lists of numbers
{
  kill -KILL $others
  if [ "$wrappers" != ' ' ]; then
    kill -TERM $wrappers
    kill -CONT $wrappers
    sleep "$RELAY_SECONDS"
    kill -KILL $wrappers
  fi
}
exit "$EXIT_FIRED"
