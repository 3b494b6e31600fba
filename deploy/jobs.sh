#!/usr/bin/env bash
# Prints how many compilers may run at once: CARGO_BUILD_JOBS, or else one for each core and for each 2 GB of memory.
#
#   deploy/jobs.sh cores    the number of cores instead
#   deploy/jobs.sh memory   the bytes of memory instead, or nothing if the system does not tell them
set -euo pipefail
# A unit of RocksDB takes up to 1.4 GB.
job_bytes=2000000000

memory() {
  local bytes pages limit
  if pages=$(getconf _PHYS_PAGES 2> /dev/null) && [[ $pages =~ ^[0-9]+$ ]]; then
    bytes=$((pages * $(getconf PAGESIZE)))
  else
    bytes=$(sysctl -n hw.memsize 2> /dev/null) || return 0
  fi
  # A container may have less than its machine.
  for limit in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
    limit=$(cat "$limit" 2> /dev/null) || continue
    if [[ $limit =~ ^[0-9]+$ ]] && [ "$limit" -lt "$bytes" ]; then bytes=$limit; fi
  done
  echo "$bytes"
}

cores=$(nproc 2> /dev/null || getconf _NPROCESSORS_ONLN 2> /dev/null || echo 1)
case ${1:-} in
  cores) echo "$cores"; exit ;;
  memory) memory; exit ;;
esac

jobs=$cores
if [[ ${CARGO_BUILD_JOBS:-} =~ ^[1-9][0-9]*$ ]]; then
  jobs=$CARGO_BUILD_JOBS
elif [[ ${CARGO_BUILD_JOBS:-} =~ ^-[1-9][0-9]*$ ]]; then
  # As for cargo: so many cores stay free.
  jobs=$((cores + CARGO_BUILD_JOBS))
else
  bytes=$(memory)
  if [ -n "$bytes" ] && [ $((bytes / job_bytes)) -lt "$jobs" ]; then jobs=$((bytes / job_bytes)); fi
fi
echo $((jobs > 1 ? jobs : 1))
