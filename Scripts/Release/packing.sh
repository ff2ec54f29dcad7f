# shellcheck shell=bash
# What the scripts that pack the program share. They read this file with `source`.

scripts=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

fail() {
  echo "$1" >&2
  exit 1
}

# tool NAME ARGUMENT...: runs readelf, strip or patchelf of the toolchain. A machine with its own Swift may lack one.
# shellcheck disable=SC2016  # The inner shell expands it.
tool_path=$("$scripts/toolchain" bash -c 'echo "$PATH"')
tool() {
  local found
  found=$(PATH=$tool_path command -v "$1") || found=$("$scripts/sysroot")/usr/libexec/swift/bin/$1
  LC_ALL=C "$found" "${@:2}"
}

# architecture_of FILE: by the machine's number in the ELF header.
architecture_of() {
  case $(od -An -tu2 -j18 -N2 "$1" | tr -d ' ') in
    62) echo amd64 ;;
    183) echo arm64 ;;
    *) fail "$1 is not a program for amd64 or arm64." ;;
  esac
}

own_architecture() {
  architecture_of /bin/sh
}

# build_folder ARCHITECTURE: the package manager's folder for the optimised build.
build_folder() {
  if [ "$1" = "$(own_architecture)" ]; then echo .build; else echo ".build/$1"; fi
}

# is_static FILE: whether the program runs without a loader.
is_static() {
  local headers
  headers=$(tool readelf -lW "$1") || fail "$1 is not a program."
  [[ $headers != *INTERP* ]]
}

# release_time: for the files in packages and archives, in seconds.
release_time() {
  [ -z "${SOURCE_DATE_EPOCH:-}" ] || { echo "$SOURCE_DATE_EPOCH" && return; }
  git -C "$scripts" log -1 --format=%ct 2> /dev/null ||
    date -d "$(sed -nE 's/.*buildDate = "(.*)"/\1/p' "$scripts/../Sources/Program/Version.swift")" +%s
}

# archive_of FOLDER NAME: writes FOLDER/NAME as a tar file that does not depend on the user, the umask or the clock.
archive_of() {
  tar --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX --mtime="@$(release_time)" --format=gnu \
    -C "$1" -c "$2"
}

# standard_loader ARCHITECTURE
standard_loader() {
  case $1 in
    amd64) echo /lib64/ld-linux-x86-64.so.2 ;;
    arm64) echo /lib/ld-linux-aarch64.so.1 ;;
  esac
}

# library_folder ARCHITECTURE: where Debian has its libraries.
library_folder() {
  case $1 in
    amd64) echo /usr/lib/x86_64-linux-gnu ;;
    arm64) echo /usr/lib/aarch64-linux-gnu ;;
  esac
}

# version_of BINARY: Coffer's own version. The program need not run on this machine.
version_of() {
  LC_ALL=C grep -m 1 -aoE '[0-9]\+coffer\.[0-9A-Za-z.-]+' "$1" | sed -n '1s/.*+coffer\.//p' ||
    fail "$1 is not Coffer: it has no version."
}

# linked_libraries FILE...: the names of the libraries with which the files are linked, without the loader.
linked_libraries() {
  tool readelf -dW "$@" | sed -nE '/\[ld-linux/d; s/.*\(NEEDED\).*\[(.*)\]/\1/p' | sort -u
}

# search_path_of FILE: the folders in which it looks for libraries first, one in each line.
search_path_of() {
  tool readelf -dW "$1" | sed -nE 's/.*\((RPATH|RUNPATH)\).*\[(.*)\]/\2/p' | tr : '\n'
}

# remove_search_path FILE
remove_search_path() {
  [ -n "$(search_path_of "$1")" ] || return 0
  # Removing the entry alone would leave its text in the file.
  tool patchelf --set-rpath '' "$1"
  tool patchelf --remove-rpath "$1"
}

# libraries_loaded_later FOLDER: the names of the libraries that the program loads when it first needs them. Some have
# another name in each release of Debian, so only those in the folder count.
libraries_loaded_later() {
  local name
  grep -rhoE --include '*.swift' --include '*.[ch]' '"lib[a-zA-Z0-9_.+-]+\.so\.[0-9.]*[0-9]"' "$scripts/../Sources" |
    tr -d '"' | sort -u | while read -r name; do [ ! -e "$1/$name" ] || echo "$name"; done
}

# built_in_packages: the packages whose archives are linked into the dynamic program (`isStatic` in Package.swift).
built_in_packages() {
  printf '%s\n' libc-ares-dev libexpat1-dev libraft-dev
}

# packages_of SYSROOT FILE...: the names of the Debian packages from which these files of the sysroot come.
packages_of() {
  local paths
  mapfile -t paths < <(realpath --relative-to "$1" "${@:2}")
  dpkg-query --admindir="$1/var/lib/dpkg" -S "${paths[@]/#//}" | sed 's/:.*//' | sort -u
}
