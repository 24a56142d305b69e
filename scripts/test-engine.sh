# Runs the private container engine for the length of a test run. test.sh sources this file, and provides the directory $results.

# Begins the start if one of the projects needs the engine.
begin_engine() {
  grep -rqs --include='*.cs' --include='*.csproj' container-engine "$@" || return 0
  scripts/container-engine.sh start > "$results/engine" 2> "$results/engine.log" &
  engine=$!
}

# Exports the variables of the engine. If it could not start, the container tests are skipped, and its error is the reason.
await_engine() {
  [ -n "$engine" ] || return 0
  if wait "$engine"; then
    eval "$(<"$results/engine")"
    cat "$results/engine.log" >&2
  else
    export CONTAINER_TESTS="$(tail -1 "$results/engine.log")"
  fi
}

stop_engine() {
  [ -z "$engine" ] || wait "$engine" 2>/dev/null
  [ ! -s "$results/engine" ] || (eval "$(<"$results/engine")" && scripts/container-engine.sh stop)
}

engine=
