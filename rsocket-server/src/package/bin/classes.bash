#!/usr/bin/env bash
# Finds the class data sharing (CDS) archives: next to the jars, or else in the user's cache. Sourced after jvm.bash.
: "${home:?}" "${java:?}"

# Each installation and JVM has an entry of about 100 MB.
CACHE_ENTRIES_MAX=4
# An entry that is still incomplete after this time has failed, and is created again.
RETRY_MINUTES=60

# fingerprint GNU_FORMAT BSD_FORMAT: prints a checksum of the installation's path and the status of the JVM and the jars
fingerprint() {
  local sum files=("$(command -v "$java")" "$home/lib/fluxkeeper-server.jar" "$home/lib/fluxkeeper-cli.jar")
  sum=$({ echo "$home"; stat -L -c "$1" "${files[@]}" || stat -L -f "$2" "${files[@]}"; } 2> /dev/null | cksum) || return
  echo "${sum%% *}"
}

# Sizes and modification times, which survive in a container image.
portable_fingerprint() {
  fingerprint '%s %Y' '%z %m'
}

# is_private DIRECTORY: whether only this user and root can change this physical path. An archive is executable code.
is_private() {
  local path=$1 paths=(/) unsafe
  while [ -n "$path" ]; do
    paths+=("$path")
    path=${path%/*}
  done
  # A sticky parent such as /tmp does not let other users replace this user's directories.
  unsafe=$(find "${paths[@]}" -prune \( ! -user "$EUID" ! -user 0 \
    -o \( -perm -020 -o -perm -002 \) \( ! -perm -1000 -o -samefile "$1" \) \) -print) && [ -z "$unsafe" ]
}

# Prints the physical path of the cache, which it creates if necessary. Fails if there is no safe place.
cache_directory() {
  local cache=${FLUXKEEPER_CACHE:-${XDG_CACHE_HOME:+$XDG_CACHE_HOME/fluxkeeper}} existing
  # A service account's home may be the peer's data directory, which must stay as it is.
  if [[ -z $cache && -n ${HOME:-} && (-d $HOME/.cache || $HOME/ =~ ^/(home|Users|root)/) ]]; then
    cache=$HOME/.cache/fluxkeeper
  fi
  [[ $cache == /* ]] || return
  cache=$cache/classes
  if [ ! -d "$cache" ]; then
    existing=$cache
    until [ -d "$existing/" ]; do existing=${existing%/*}; done
    cd -P "$existing/" && is_private "$PWD" && umask 077 && mkdir -p "$cache" || return
  fi
  cd -P "$cache" && is_private "$PWD" && echo "$PWD"
}

# create_in_background ENTRY: of several concurrent starts, the one that creates the directory fills it
create_in_background() (
  if [[ -d $1 && -n $(find "$1" -prune -mmin "+$RETRY_MINUTES") ]]; then rm -rf "$1"; fi
  mkdir -m 700 "$1" || exit 0
  # shellcheck disable=SC2010 # the names are numbers
  ls -t "${1%/*}" | grep -x '[0-9][0-9]*' | tail -n "+$((CACHE_ENTRIES_MAX + 1))" | while read -r old; do
    rm -rf "${1%/*}/${old:?}"
  done
  nice -n 19 "$home/bin/archive-classes" --cache-entry "$1" < /dev/null > "$1/log" 2>&1 &
)

# add_archive_options JAR_NAME: never fails or waits, since an archive only saves time
add_archive_options() {
  local directory=$home/lib
  ! has '-Xshare:(off|dump)|-XX:[+]?(AOT|SharedArchiveFile|ArchiveClassesAtExit|AutoCreateSharedArchive)' "${user?}" || return 0
  if [[ ! -r $directory/classes.fingerprint || $(< "$directory/classes.fingerprint") != "$(portable_fingerprint)" ]]; then
    # The jars of all builds have the same modification time, so the cache goes by their change time.
    directory=$(cache_directory 2> /dev/null) && directory+=/$(fingerprint '%s %Y %Z' '%z %m %c') || return 0
    if [ ! -f "$directory/classes.fingerprint" ]; then
      # Under `fluxkeeper lock`, the background process would keep the lock.
      [ -n "${FLUXKEEPER_FENCE:-}" ] || create_in_background "$directory" > /dev/null 2>&1 || true
      return 0
    fi
  fi
  options+=("-XX:SharedArchiveFile=$directory/$1.jsa")
  # An archive that does not suit the user's options is harmless, but the JVM would report it on standard output.
  if has '-Xlog|-verbose|-XX:\+PrintGC' "$user"; then
    options+=(-Xlog:cds=off)
  else
    options+=(-Xlog:disable '-Xlog:all=error,cds=off:stderr')
  fi
}
