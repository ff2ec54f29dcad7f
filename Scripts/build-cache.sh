# shellcheck shell=bash
# The builds that all checkouts share. Scripts/quick-build and Scripts/optimised-build read this file with `source`, in
# the checkout's folder.
#
# The package manager compiles a file again if its path or its time has changed, and every clone has other ones. So the
# cache has one copy of the sources, in which only files with another content are replaced. A new machine has neither
# Python nor rsync.

# build_in_cache FOLDER DESTINATION PRODUCTS COMMAND...: PRODUCTS names the programs to copy, with blanks between them.
build_in_cache() {
  local products inputs
  read -ra products <<< "$3"
  [[ $1 == /* ]] || { echo 'COFFER_BUILD_CACHE must be "off" or an absolute path.' >&2 && exit 1; }
  open_cache "$1"
  # The package manager needs several seconds to find that there is nothing to do.
  inputs="$(Scripts/commit) ${*:5}"
  inputs=${inputs/--build-tests/--product coffer}
  if [ "$3" != coffer ] || [ "$(cat "$1/program" 2> /dev/null)" != "$(program_state . "$inputs")" ]; then
    copy_sources Package.swift Benchmarks Sources Tests Web
    in_copy "${@:4}"
    if forget_removed_modules; then in_copy "${@:4}"; fi
    [ "${products[0]}" != coffer ] || program_state "$copy" "$inputs" > "$1/program"
  fi
  copy_products "$2" "${products[@]}"
}

# program_state FOLDER INPUTS: changes with the program in the cache, its sources in FOLDER, and its other inputs.
program_state() {
  echo "$2"
  stat -c '%s %y' "$copy/.build/release/coffer" 2>&1
  checksums "$1" Package.swift Sources Web | sha256sum
}

# open_cache FOLDER: locks it until this process and its children have ended.
open_cache() {
  local folder compiler
  folder=$(realpath -m "$1")
  copy=$folder/coffer
  mkdir -p "$folder"
  exec 9> "$folder/lock"
  if ! flock -n 9; then
    echo "Waiting for another build in $folder." >&2
    flock -w 3600 9 || { echo "It has not ended within an hour. COFFER_BUILD_CACHE=off builds without it." >&2 && exit 1; }
  fi
  # The package manager does not notice that the compiler or a library has been replaced. The compiler's warnings do not
  # count, because one of them only says that the machine has no C headers.
  # shellcheck disable=SC2016  # The inner shell expands it.
  compiler=$(Scripts/toolchain bash -c 'command -v swift && swift --version 2> /dev/null &&
    { grep -vE "^(#|$)" Scripts/Debian/packages.txt | xargs dpkg-query --admindir="$SDKROOT/var/lib/dpkg" -W 2>&1 || true; }')
  # Objects name their paths, so a moved folder is stale, too.
  compiler+=" $folder"
  if [ "$(cat "$folder/compiler" 2> /dev/null)" != "$compiler" ]; then
    rm -rf "$folder/compiler" "$copy"
    echo "$compiler" > "$folder/compiler"
  fi
  mkdir -p "$copy"
}

# checksums FOLDER NAME...: of the files below those names that exist. Each record ends with a NUL.
checksums() (
  local name
  cd "$1" || exit
  for name in "${@:2}"; do
    [ ! -e "$name" ] || find -L "$name" \( -name '.*' -o -name __pycache__ -o -name node_modules \) -prune -o -type f -print0
  done | xargs -0 -r sha256sum -z | LC_ALL=C sort -z
)

# copy_sources NAME...: reads both sides each time, so it also repairs what an interrupted run has left.
copy_sources() {
  local lists=${copy%/*} library
  checksums . "$@" > "$lists/wanted"
  checksums "$copy" "$@" > "$lists/present"
  LC_ALL=C comm -z -13 "$lists/wanted" "$lists/present" | cut -z -c 67- > "$lists/outdated"
  LC_ALL=C comm -z -23 "$lists/wanted" "$lists/present" | cut -z -c 67- > "$lists/new"
  # Swift code is compiled again for a changed object of a C library, but not for a header that no object includes.
  cat "$lists"/{outdated,new} | sed -znE 's|^(Sources/CLibraries/[^/]+)/.*|\1|p' | sort -zu |
    while IFS= read -r -d '' library; do
      [ ! -d "$copy/$library" ] || find "$copy/$library" -name '*.[cS]' -exec touch {} +
    done
  (cd "$copy" && xargs -0 -r rm -- < "$lists/outdated")
  find "$copy" -mindepth 1 -type d -empty ! -path "$copy/.build*" -delete
  xargs -0 -r cp -L --parents --no-preserve=mode -t "$copy" -- < "$lists/new"
}

# in_copy COMMAND...: its messages name the files of the checkout, which are those to edit.
in_copy() {
  local line
  (cd "$copy" && exec "$@") 2>&1 | while IFS= read -r line || [ -n "$line" ]; do
    line=${line//"$copy/.build"/$'\1'}
    line=${line//"$copy"/"$PWD"}
    printf '%s\n' "${line//$'\1'/"$copy/.build"}"
  done
}

# The package manager keeps the interface of a module that is gone, so importing it would still work. Succeeds if there
# was one. Then the build must run again. Test targets stay, because COFFER_TEST_TARGET only hides them.
forget_removed_modules() {
  local removed name
  removed=$(LC_ALL=C comm -23 \
    <(find "$copy/.build/release/Modules" -name '*.swiftmodule' ! -name '*Tests.swiftmodule' -printf '%f\n' |
      LC_ALL=C sort) \
    <(grep -oE '\w+\.swiftmodule' "$copy/.build/release.yaml" | LC_ALL=C sort -u))
  for name in $removed; do
    grep -rlZE --include '*.swift' --exclude-dir .build "import (\w+ )?${name%.*}\b" "$copy" | xargs -0 -r touch
    rm "$copy/.build/release/Modules/$name" || exit
  done
  [ -n "$removed" ]
}

# copy_products FOLDER NAME...: a program that is running stays as it is.
copy_products() {
  local name
  mkdir -p "$1"
  for name in "${@:2}"; do
    cmp -s "$copy/.build/release/$name" "$1/$name" && continue
    cp --reflink=auto --remove-destination "$copy/.build/release/$name" "$1/$name.new"
    mv -f "$1/$name.new" "$1/$name"
  done
}
