#!/usr/bin/env bash
# Finds Java and chooses its options. Sourced with $home set to the installation. Must run in macOS's bash 3.2.
: "${home:?}"

JAVA_VERSION_MIN=25

no_java() {
  echo "fluxkeeper: $1; install Java $JAVA_VERSION_MIN or later, or set JAVA_HOME to its directory" >&2
  exit 127
}

java=${JAVA_HOME:+$JAVA_HOME/bin/}java
java_path=$(command -v "$java") || no_java "cannot find $java"
# Starting the JVM to ask for its version would be slow. Without this file, an old one reports an unsupported class version.
release=$(readlink -f "$java_path" 2> /dev/null) || release=$java_path
release=${release%/bin/java}/release
if [[ -r $release && $(< "$release") =~ JAVA_VERSION=\"(1[.])?([0-9]+) ]] && ((BASH_REMATCH[2] < JAVA_VERSION_MIN)); then
  no_java "$java_path is Java ${BASH_REMATCH[2]}"
fi

MIB=$((1024 * 1024))
# The serial collector uses the least CPU time, but its pauses grow with the heap.
SERIAL_HEAP_MAX=$((1024 * MIB))
# The smallest heaps that the sizes in serial.options and g1.options fit.
SIZED_HEAP_MIN=$((256 * MIB))
SIZED_INITIAL_HEAP_MIN=$((128 * MIB))
# An @-file may name a VMOptionsFile, which may name a Flags file.
FILE_DEPTH_MAX=3

# Each pattern matches the start of an option.
COLLECTOR='-XX:([+-]Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC|\+AggressiveHeap)'
G1_TUNING='-XX:[+-]?(G1|MaxGCPauseMillis|InitiatingHeapOccupancyPercent|UseStringDeduplication)'
MAX_HEAP='-X?mx|-XX:(MaxHeapSize|M(ax|in)RAM|[+-]UseContainerSupport)'
INITIAL_HEAP='-X?ms|-XX:((Initial|Min)HeapSize|InitialRAM)'
YOUNG_SIZE='-Xmn|-XX:((Max)?NewSize|NewRatio|OldSize|G1(Max)?NewSizePercent)'
MIN_FREE_RATIO='-Xminf|-XX:MinHeapFreeRatio'
MAX_FREE_RATIO='-Xmaxf|-XX:MaxHeapFreeRatio'
TENURING='-XX:((Max|Initial)TenuringThreshold|[+-](Always|Never)Tenure)'
HUGE_PAGES='-XX:[+-]Use(TransparentHugePages|LargePages|HugeTLBFS|SHM)'
# Options that open a port, write a file, run a command, or fill the memory at once. Two processes cannot share them.
PEER_ONLY='-(javaagent|agentlib|agentpath|Xrun|Xdebug|Xlog|verbose)'
PEER_ONLY+='|-D(com[.]sun[.]management[.]|logback[.]configurationFile|java[.]util[.]logging[.]config)'
PEER_ONLY+='|-XX:[+]?(ManagementServer|PrintGC|Log|(Start)?FlightRecord|HeapDump|ErrorFile|On(OutOfMemory)?Error'
PEER_ONLY+='|PerfDataSave|ArchiveClassesAtExit|AutoCreateSharedArchive|DumpLoadedClassList|AOTCacheOutput'
PEER_ONLY+='|AlwaysPreTouch|UseLargePages|UseHugeTLBFS|AllocateHeapAt)'

# The JVM would warn that RSocket uses sun.misc.Unsafe.
options=(-Dsun.misc.unsafe.memory.access=allow)

# split_options TEXT [DEPTH [PREFIX]]: appends the options in TEXT and in the files that it names to $words, unquoted
split_options() {
  local text=$1 depth=${2:-0} word part
  local first=$'^[[:space:]]*("[^"]*"|\'[^\']*\'|[^[:space:]"\']+|["\'])(.*)$'
  while [[ $text =~ $first ]]; do
    word=''
    while [[ $text =~ $first ]]; do
      part=${BASH_REMATCH[1]} text=${BASH_REMATCH[2]}
      case $part in
        [\"\']?*) part=${part:1:${#part}-2} ;;
        *\#*) ((depth == 0)) || part=${part%%#*} text='' ;; # a comment in a file
      esac
      word+=$part
      [[ $text != [[:space:]]* ]] || break
    done
    case $word in
      '') ;;
      @*) split_file "${word#@}" "$depth" "$word" ;;
      -XX:VMOptionsFile=*) split_file "${word#*=}" "$depth" "$word" ;;
      -XX:Flags=*) split_file "${word#*=}" "$depth" "$word" -XX: ;;
      *) words+=("${3:-}$word") ;;
    esac
  done
}

# split_file FILE DEPTH OPTION [PREFIX]: keeps the OPTION that names an unreadable file, so that the JVM reports it
split_file() {
  local line
  if [[ -f $1 && -r $1 && $2 -lt $FILE_DEPTH_MAX ]]; then
    while read -r line || [ -n "$line" ]; do
      split_options "$line" $(($2 + 1)) "${4:-}"
    done < "$1"
  else
    words+=("$3")
  fi
}

# expand TEXT: prints the options in TEXT and in the files that it names, separated by spaces
expand() {
  local words=()
  split_options "$1"
  printf '%s ' ${words[@]+"${words[@]}"}
}

# expand_file FILE: the same for one file
expand_file() {
  local words=()
  split_file "$1" 0 ''
  printf '%s ' ${words[@]+"${words[@]}"}
}

# read_user_options OPTIONS: sets $user to these and the JVM's own variables, in the JVM's order of precedence
read_user_options() {
  user=$(expand "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $1 ${_JAVA_OPTIONS:-}")
}

# has PATTERN OPTIONS
has() {
  local pattern=" ($1)"
  [[ " $2" =~ $pattern ]]
}

# heap_sizes OPTIONS: sets $max_heap and $initial_heap in bytes, or to 0 if the JVM rejects the options.
# The JVM knows a container's limits. It gets only the heap options, since agents and logs have side effects.
heap_sizes() {
  local option sizes probe=(-XX:+UseSerialGC -Xint -XX:+PrintFlagsFinal)
  for option in $1; do
    ! has "$MAX_HEAP|$INITIAL_HEAP" "$option" || probe+=("$option")
  done
  sizes=$(
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    "$java" "${probe[@]}" -version 2> /dev/null < /dev/null
  ) || true
  max_heap=0 initial_heap=0
  if [[ $sizes =~ \ MaxHeapSize\ +=\ ([0-9]+) ]]; then max_heap=${BASH_REMATCH[1]}; fi
  if [[ $sizes =~ \ InitialHeapSize\ +=\ ([0-9]+) ]]; then initial_heap=${BASH_REMATCH[1]}; fi
}

# conflicts OPTION GIVEN DEFAULTS: whether the JVM could reject one of a collector's DEFAULTS, or let it override a
# given option
conflicts() {
  if has "$MIN_FREE_RATIO|$MAX_FREE_RATIO" "$1"; then
    # A pair of ratios is replaced as a whole. G1's minimum has no partner and stays beside a given maximum, which the
    # JVM's own, higher minimum might exceed.
    has "$MIN_FREE_RATIO" "$2" || { has "$MAX_FREE_RATIO" "$2" && has "$MAX_FREE_RATIO" "$3"; }
  elif has "$TENURING" "$1"; then
    has "$TENURING" "$2"
  elif ! has "$INITIAL_HEAP|$YOUNG_SIZE" "$1"; then
    has "${1%%=*}=" "$2"
  elif has "$YOUNG_SIZE" "$2" || ((max_heap < SIZED_HEAP_MIN)); then
    true
  else
    has "$INITIAL_HEAP" "$2" && { has "$INITIAL_HEAP" "$1" || ((initial_heap < SIZED_INITIAL_HEAP_MIN)); }
  fi
}

# Whether Linux gives transparent huge pages only to programs that ask. Where they are off, asking causes a warning.
huge_pages_on_request() {
  local file=/sys/kernel/mm/transparent_hugepage/enabled
  [[ -r $file && $(< "$file") == *'[madvise]'* ]]
}

add_server_options() {
  local given option defaults='' collector=''
  # An operator may have edited server.options.
  given="$(expand_file "$home/bin/server.options") $user"
  heap_sizes "$given"
  if ! has "$COLLECTOR" "$given"; then
    collector=-XX:+UseSerialGC
    if ((max_heap > SERIAL_HEAP_MAX)) || has "$G1_TUNING" "$given"; then collector=-XX:+UseG1GC; fi
    options+=("$collector")
  fi
  case "$given $collector" in
    *-XX:+UseG1GC*) defaults=$(expand_file "$home/bin/g1.options") ;;
    *-XX:+UseSerialGC*) defaults=$(expand_file "$home/bin/serial.options") ;;
  esac
  for option in $defaults; do
    conflicts "$option" "$given" "$defaults" || options+=("$option")
  done
  # Huge pages save page faults during collections, and TLB misses. Other collectors need more from the kernel.
  if [ -n "$defaults" ] && ! has "$HUGE_PAGES" "$given" && huge_pages_on_request; then
    options+=(-XX:+UseTransparentHugePages)
  fi
  options+=("@$home/bin/server.options")
  # Repeat the user's heap size, because the command line overrides JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS.
  for option in $user; do
    ! has "$MAX_HEAP" "$option" || options+=("$option")
  done
}

# choose_tool_options OVERRIDES: sets $tool_options to all that the JVM would get, without PEER_ONLY, as the lines of an
# @-file. They replace $options and the JVM's variables.
choose_tool_options() {
  local option words=()
  split_options "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}"
  for option in "${options[@]}"; do
    if [[ $option == @* ]]; then split_file "${option#@}" 0 "$option"; else words+=("$option"); fi
  done
  # The launcher splits its own variables at whitespace, and takes quotes literally.
  for option in $1; do
    if has '@|-XX:(VMOptionsFile|Flags)=' "$option"; then split_options "$option"; else words+=("$option"); fi
  done
  split_options "${_JAVA_OPTIONS:-}"
  options=() user=''
  for option in "${words[@]}"; do
    [[ ! $option =~ ^($PEER_ONLY) ]] || continue
    # An @-file that could not be read. Inside another one, the JVM would take it for the main class.
    if [[ $option == @* ]]; then
      options+=("$option")
      continue
    fi
    user+=" $option"
    option=${option//\\/\\\\}
    tool_options+=\"${option//\"/\\\"}\"$'\n'
  done
}

add_command_options() {
  options+=("@$home/bin/cli.options")
  has "$COLLECTOR" "$user" || options+=(-XX:+UseSerialGC)
}

# Sets $java_locale to a UTF-8 locale if there is none, as under cron. Java would lose all but ASCII in arguments.
# shellcheck disable=SC2034 # the launcher reads the variable
choose_locale() {
  java_locale=
  # Java falls back to ASCII if any category names a locale that is not installed, which `locale` reports.
  [[ $(locale charmap 2>&1) =~ ANSI_X3|ASCII|locale: ]] || return 0
  case $OSTYPE in
    darwin*) java_locale=en_US.UTF-8 ;;
    *) java_locale=C.UTF-8 ;;
  esac
  options+=("-Dfluxkeeper.callerLocale=${LC_ALL:-}")
}
