# The same verbs for people and for CI. `make help` lists them.
SHELL := /bin/bash
.DEFAULT_GOAL := help
ENV := deploy/with-env.sh
CARGO := $(ENV) cargo
TESTS := $(ENV) tests/run.sh
BIOME := tests/browser/node_modules/.bin/biome
PYTHON := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/madang/python
SHELL_CODE := .ci/run deploy/*.sh tests/run.sh deploy/dist/*.sh deploy/debian/*.sh deploy/container/*.sh tests/generated/{kubernetes,release}/*.sh
PYTHON_CODE := deploy/dist/licences.py sdk/python/src sdk/python/tests sdk/examples/support-desk/server.py tests/generated/shop.py tests/generated/smtp.py
RUFF := $(PYTHON)/bin/ruff --config sdk/python/pyproject.toml
BUNDLE_PAGE = node deploy/bundle-page.mjs
# Unoptimised code needs 4 MB of stack for the deepest MessagePack that a node accepts, and a thread has 2.
QUICK_STACK := RUST_MIN_STACK=16777216
ARGS ?=
BEFORE ?=
DRILLS ?=
SCENARIOS ?=
TARGETS ?=
# Which build measures, simulates and plays back: release, incremental (quick after an edit), dist (for published figures) or debug.
PROFILE = $(or $(MADANG_PROFILE),release)
PROFILE_ENV = $(ENV) $(if $(filter incremental,$(PROFILE)),deploy/incremental.sh)
PROFILE_FOLDER = $(PROFILE:incremental=release)
CARGO_PROFILE = $(patsubst dist,release,$(PROFILE_FOLDER:debug=dev))
LOADTEST = $(PROFILE_ENV) bash -c 'exec "$$CARGO_TARGET_DIR/$(PROFILE_FOLDER)/madang-loadtest" "$$@"' madang-loadtest

.PHONY: help try run dev desk build-try build-node build dist install check test test-all test-release test-rust test-browser test-sdk sim fault fuzz page screenshot lint fmt deny bench bench-peers curves stages drill scenarios bench-compare replay replay-ring replay-grow docs logs-named

help: ## this list
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 16

try: build-try ## the quickest build, for a first look: start a node, or three with NODES=3 (ARGS="--help" for the flags)
	@echo "This build is not optimised. It is for a look, not for measuring: 'make run' builds the real program, which opens the same data." >&2
	@$(QUICK_STACK) $(ENV) bash -c 'exec "$$CARGO_TARGET_DIR/quick/madang" $(if $(filter-out 1,$(NODES)),dev --nodes $(NODES),serve) $(ARGS)'

run: build-node ## build all that is needed and start a node (ARGS="--help" for its flags)
	@$(ENV) bash -c 'exec "$$CARGO_TARGET_DIR/release/madang" serve $(ARGS)'

dev: build-node ## build all that is needed and start three nodes on this machine
	@$(ENV) bash -c 'exec "$$CARGO_TARGET_DIR/release/madang" dev $(ARGS)'

desk: needs-desk build-node ## start the example of a support desk, with a node of its own
	@$(ENV) bash -c 'MADANG_BIN="$$CARGO_TARGET_DIR/release/madang" exec sdk/examples/support-desk/start.sh'

# Before a build, so that nobody waits for it in vain.
needs-%:
	@deploy/setup.sh $*

# All verbs resolve the whole workspace, so that each dependency is compiled once, with one set of features.
build-node:
	@deploy/setup.sh run
	@$(CARGO) build --release --locked --workspace --bin madang

# With an example among the targets, the dependencies have the same features as for `make test`.
build-try:
	@deploy/setup.sh run
	@$(CARGO) build --profile quick --no-default-features --locked --workspace --bin madang --example prepare

build: ## the release binaries: madang and madang-loadtest
	@deploy/setup.sh build
	@$(if $(filter dist,$(PROFILE)),$(ENV) deploy/dist/guided-build.sh,$(PROFILE_ENV) cargo build --profile $(CARGO_PROFILE) --locked --workspace --bins)

dist: PROFILE = dist
dist: needs-dist build ## all that a release publishes, in the folder dist: archive, Debian package, image, chart and SDKs; slow
	@rm -f dist/madang[-_]* dist/SHA256SUMS
	@$(ENV) bash -c 'exec deploy/dist/pack.sh "$$CARGO_TARGET_DIR/$(PROFILE)/madang" dist'

# Never a debug build, which has switches that break promises.
install: PROFILE = $(or $(filter dist,$(MADANG_PROFILE)),release)
install: build ## put madang and madang-loadtest into cargo's bin folder, which rustup has on the PATH
	@$(ENV) bash -c 'bin="$${CARGO_HOME:-$$HOME/.cargo}/bin" && mkdir -p "$$bin" && \
	  install -m 755 "$$CARGO_TARGET_DIR/$(PROFILE)/madang" "$$CARGO_TARGET_DIR/$(PROFILE)/madang-loadtest" "$$bin" && \
	  echo "installed madang and madang-loadtest in $$bin"'

check: ## formatting and the tests that need no server and no browser
	@deploy/setup.sh lint
	@cargo fmt --all --check
	@$(BIOME) check --linter-enabled=false
	@$(RUFF) format --no-cache --quiet --check $(PYTHON_CODE)
	@$(TESTS) unit

# In `make test test-all`, which CI runs, the two share one build, and no test runs twice.
test: ## on the build of `make try`: unit tests, the server's tests, each promise with real processes, and the SDKs
	@deploy/setup.sh $(or $(filter test-all,$(MAKECMDGOALS)),test)
	@$(if $(filter test-all,$(MAKECMDGOALS)),$(TESTS),$(QUICK_STACK) $(TESTS) --quick) first

test-all: ## on a lightly optimised build: also clusters, faults, load, the simulator, old data folders and a browser
	@deploy/setup.sh test-all
	@$(TESTS) $(if $(filter test,$(MAKECMDGOALS)),rest,rust browser sdk)

test-release: ## also earlier releases, cargo doc, the packages, the chart, proxies, S3, ACME, Firefox, openmls, all layouts, new fault schedules
	@deploy/setup.sh test-release
	@$(TESTS) rust browser sdk release

test-rust test-browser test-sdk:
	@deploy/setup.sh test-all
	@$(TESTS) $(@:test-%=%)

sim: ## the whole cluster in simulated time: new seeds for a minute (SECONDS=600), or one seed with its timeline (SEED=7)
	@deploy/setup.sh build
	@$(PROFILE_ENV) cargo test --config tests/assertions.toml --profile $(CARGO_PROFILE) --locked --workspace --test sim -- run \
	  $(if $(SEED),--seed $(SEED)) $(if $(SECONDS),--seconds $(SECONDS)) $(ARGS)

fault: ## random faults against three to five nodes, while clients resume and lose rights (MADANG_FAULT_SCHEDULES=100, _SECONDS=30, _SEED=18)
	@deploy/setup.sh build
	@$(CARGO) build --locked --workspace --bins --test promises
	@MADANG_FAULT_SCHEDULES=$${MADANG_FAULT_SCHEDULES:-100} MADANG_FAULT_SECONDS=$${MADANG_FAULT_SECONDS:-30} \
	  MADANG_FAULT_SHARDS=$${MADANG_FAULT_SHARDS:-16} \
	  $(CARGO) test --locked --workspace --test promises -- fault:: control:: --nocapture --test-threads=1

fuzz: ## seek inputs that break a parser, each for 60 seconds (EACH_SECONDS=600 TARGETS="stomp_stream rows")
	@deploy/setup.sh build
	@$(ENV) tests/fuzz/run.sh $(or $(EACH_SECONDS),60) $(TARGETS)

page: ## bundle the chat page from its sources into node/web/dist, which the binary embeds
	@deploy/setup.sh node
	@$(BUNDLE_PAGE)

screenshot: needs-test-all page build-node ## take the README's picture of the chat page again: docs/screenshot.png
	@$(ENV) bash -c 'MADANG_BIN="$$CARGO_TARGET_DIR/release/madang" exec node tests/browser/screenshot.mjs'

lint: ## formatting, clippy, tsc, mypy, ruff, shellcheck and the page's linter with warnings as errors; whether the bundled page is fresh
	@deploy/setup.sh lint
	@$(BUNDLE_PAGE) --check
	@$(BIOME) check --error-on-warnings
	@npm --prefix sdk/typescript run --silent check
	@sdk/typescript/node_modules/.bin/tsc -p node/web
	@sdk/typescript/node_modules/.bin/tsc -p tests/generated/release
	@shellcheck $(SHELL_CODE)
	@$(RUFF) format --no-cache --quiet --check $(PYTHON_CODE)
	@$(RUFF) check --no-cache --quiet $(PYTHON_CODE)
	@$(PYTHON)/bin/mypy --config-file sdk/python/pyproject.toml --cache-dir $(PYTHON)/mypy-cache $(PYTHON_CODE)
	@cargo fmt --all --check
	@$(CARGO) clippy --locked --workspace --all-targets -- -D warnings

fmt: ## format everything
	@deploy/setup.sh node
	@deploy/setup.sh python
	@$(BIOME) check --write --linter-enabled=false
	@$(RUFF) format --no-cache --quiet $(PYTHON_CODE)
	@cargo fmt --all

deny: ## licences, sources, doubled versions and security advisories of dependencies
	@command -v cargo-deny >/dev/null || cargo install --locked --quiet cargo-deny
	@cargo deny --all-features check licenses bans sources
	@if cargo deny fetch db; then cargo deny --all-features check --disable-fetch advisories; else \
	  echo "security advisories: NOT CHECKED, since their database cannot be reached" >&2; test -z "$$CI"; fi

logs-named:
	@test -n "$(LOG)" || { echo "which logs? make $(MAKECMDGOALS) LOG=folder-of-irc-logs" >&2; exit 2; }

replay: logs-named build ## play chat logs against a node of its own and compare: make replay LOG=folder
	@$(LOADTEST) replay --own-nodes 1 --log "$(LOG)" $(ARGS)

replay-ring: logs-named build ## the same against three nodes, each killed and started again meanwhile (MADANG_KILL_EVERY=5)
	@$(LOADTEST) replay --own-nodes 3 --kill-every $(or $(MADANG_KILL_EVERY),5) --log "$(LOG)" $(ARGS)

replay-grow: logs-named build ## the same while 3 nodes become 9, and their shards 32 (ARGS="--kill-every 10")
	@$(LOADTEST) replay --own-nodes 3 --grow-to-nodes 9 --grow-to-shards 32 --log "$(LOG)" $(ARGS)

bench: build ## measure one node, and three against one (ARGS="sends idle" for some)
	@$(LOADTEST) measure bench $(ARGS)

curves: PROFILE = $(or $(MADANG_PROFILE),$(if $(filter --small,$(ARGS)),debug,release))
curves: build ## how cost grows with size, as plots (ARGS=--small to see that it works, ARGS=recovery for one); writes docs/
	@$(LOADTEST) measure curves $(ARGS)

stages: build ## where the CPU time of a send and a delivery goes, with perf (ARGS=sends-ring for one)
	@$(LOADTEST) measure stages $(ARGS)

bench-peers: build ## the same loads on madang, NATS (needs nats-server) and BEFORE=commit (ARGS=acks-ring for one); renews its rows of docs/benchmarks.md
	@$(if $(BEFORE),before=$$(deploy/release-before.sh '$(BEFORE)' $(PROFILE)) &&) \
	  $(LOADTEST) measure peers $(if $(BEFORE),--before "$$before/madang") $(ARGS)

drill: build ## kill, restart, grow and shrink a cluster under load (DRILLS="failover rolling grow split scale live"); renews its rows of docs/benchmarks.md
	@$(LOADTEST) measure drills $(DRILLS) $(if $(ARGS),-- $(ARGS))

bench-compare: build ## the scenarios at small sizes, compared with the run before (SCENARIOS="hot_room idle" NODES=3 TOLERANCE=20)
	@$(LOADTEST) measure compare --nodes $(or $(NODES),1) --tolerance $(or $(TOLERANCE),10) $(SCENARIOS)

scenarios: build ## the scenarios at full size (SCENARIOS="hot_room" NODES=3)
	@$(LOADTEST) measure scenarios --nodes $(or $(NODES),1) $(SCENARIOS)

docs: ## regenerate docs/madang.toml, docs/transfer.schema.json, the API reference in docs/api, the Python package's calls and deploy/kubernetes
	@deploy/setup.sh node
	@$(CARGO) run --quiet --locked -p madang-node --bin madang -- config print --defaults > docs/madang.toml
	@$(CARGO) run --quiet --locked -p madang-node --bin madang -- export --schema > docs/transfer.schema.json
	@$(ENV) bash -c 'MADANG_BIN="$$CARGO_TARGET_DIR/debug/madang" exec node tests/generated/reference/write.mjs'
	@$(ENV) bash -c 'MADANG_BIN="$$CARGO_TARGET_DIR/debug/madang" exec node tests/generated/write-python-api.mjs'
	@deploy/setup.sh helm
	@node deploy/render-manifests.mjs
