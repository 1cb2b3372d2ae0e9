# "make help" lists the targets. None of them needs a running server.

GO      ?= go
TOOL    := $(GO) tool -modfile=$(CURDIR)/.tools/go.mod
# Prints a line for each package, and then every skipped test with its reason and every failure. CI uses no cached
# results, because Go does not notice when PostgreSQL or another program that a test starts has changed.
# If TEST_TIMES names a directory, each run also writes the durations of its tests to a new file there.
TEST    := $(TOOL) gotestsum --format pkgname --format-icons text \
	$(if $(TEST_TIMES),--jsonfile-timing-events "$$(mktemp '$(TEST_TIMES)/XXXXXX')") -- -vet=off $(if $(filter true,$(CI)),-count=1)
TEMPL   := $(TOOL) templ generate -path api/console/internal/ui
VERSION := $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
LDFLAGS := -X main.version=$(VERSION) -X main.commit=$(shell git rev-parse --short=12 HEAD 2>/dev/null)
# The race detector needs cgo, which Go turns off where there is no C compiler.
RACE    := $(if $(filter 1,$(shell $(GO) env CGO_ENABLED)),-race)
# These packages are tested without it, because it makes them several times as slow. They start few goroutines, or their
# tests exercise SQL or other programs, which the detector cannot see. The slowest come first, so that they start first.
PLAIN_PACKAGES := $(addprefix regent.local/regent/,api/sdk/internal/integration db db/migrate api/internal/httpapi cmd/internal/cli api/console \
	api/console/internal/ui sql cmd/internal/e2e/doctest cmd/internal/records)
# These have targets of their own, without which they would skip every test.
SEPARATE_PACKAGES := $(addprefix regent.local/regent/cmd/internal/e2e/,cluster compat deploy interop)
OTHER_PACKAGES = $(filter-out $(PLAIN_PACKAGES) $(SEPARATE_PACKAGES),$(shell $(GO) list ./...))
# In CI, the commit chooses a third of the others for the race detector, and the rest are tested without it.
RACE_PACKAGES = $(filter-out regent.local/regent/api,$(if $(filter true,$(CI)),$(shell printf '%s\n' $(OTHER_PACKAGES) | \
	awk -v n=$$(git rev-parse HEAD | cksum | cut -d ' ' -f 1) '(NR + n) % 3 == 0'),$(OTHER_PACKAGES)))
UNRACED_PACKAGES = $(filter-out regent.local/regent/api $(RACE_PACKAGES),$(OTHER_PACKAGES))
# One more package than there are cores runs at a time, because some of them mostly wait.
OVERLAP = -p $(shell expr $$(getconf _NPROCESSORS_ONLN) + 1)
# These tests of api/sdk do use it.
GO_SCENARIOS := ^TestScenarios$$//^Go$$
# These tests of package api do not. They check the OpenAPI document, or try many inputs on every route.
PLAIN_API_TESTS := ^Test(Scenarios|CommittedOpenAPI|EveryBody|Extreme|AnotherTenant|MalformedBodies|OversizedInput)
# This test repeats all SQL tests, so only test-newest runs it.
UNUSUAL_SETTINGS := ^TestSQLUnderUnusualSettings$$
PREFIX  ?= $(HOME)/.local
PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64
# The architecture of the image; empty means this machine's. A variable of this name in the environment is ignored.
ARCH    :=
# Modules beside the root one.
SDK_MODULES := api/sdk/go/regentgorm api/sdk/go/regentotel
MODULES := cmd/peers cmd/internal/e2e/interop/goclients .tools/build/oci api/sdk/internal/sentrytest docs/examples/from-river/river $(SDK_MODULES)
# The pattern ./... leaves out testdata.
COMPAT_PROGRAMS := $(dir $(wildcard ./testdata/compat/*/*/main.go))
SPECTRAL := @stoplight/spectral-cli@6.16.3
MATRIX  := 16 17 18

# With the same flag everywhere, builds, tests and linters share compiled packages.
export GOFLAGS += -trimpath
# By default, every process that is built with the race detector sleeps for a second before it exits.
export GORACE += atexit_sleep_ms=0

.DEFAULT_GOAL := help
.PHONY: help run build install dist image test test-race test-plain test-compat test-cluster test-kafka test-dist test-deploy test-packages test-sink test-instructions test-browser test-long test-model test-matrix test-newest generate sdk references site verify lint lint-go bench extension

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-17s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

run: build ## Build and start Regent with its own PostgreSQL in ./.regent
	REGENT_KAFKA_PORT="$${REGENT_KAFKA_PORT-9092}" bin/regent dev

build: ## Build bin/regent
	$(GO) build -ldflags '$(LDFLAGS)' -o bin/regent ./cmd/regent

install: build ## Install regent into PREFIX/bin (default ~/.local/bin)
	install -d '$(DESTDIR)$(PREFIX)/bin'
	install -m 755 bin/regent '$(DESTDIR)$(PREFIX)/bin/regent'
	@case ":$$PATH:" in *':$(PREFIX)/bin:'*) ;; *) echo 'Add $(PREFIX)/bin to your PATH.' ;; esac

dist: build extension ## Write archives, wheels and npm packages, with checksums, to bin/dist (needs npm and python3)
	GO='$(GO)' VERSION='$(VERSION)' GO_LDFLAGS='$(LDFLAGS)' .tools/build/dist $(PLATFORMS)

image: ## Write a container image to bin/image.tar, without Docker; ARCH=arm64 chooses the processor
	GO='$(GO)' VERSION='$(VERSION)' GO_LDFLAGS='$(LDFLAGS)' .tools/build/image $(ARCH)

# Test databases are kept in memory if there is enough of it and TMPDIR is not set.
test test-race test-plain test-compat test-cluster test-kafka test-deploy test-instructions test-browser test-long test-model test-matrix test-newest: export TMPDIR := $(shell .tools/test/scratch)
# The compiler, the linker and the tests otherwise spend much of their time on garbage collection.
test test-race test-plain: export GOGC ?= 400
lint-go image test-compat: export GOGC ?= 200
# A new backend of PostgreSQL otherwise spends a tenth of its time on page faults.
test test-race test-plain test-newest: export GLIBC_TUNABLES ?= glibc.malloc.hugetlb=1:glibc.malloc.top_pad=4194304:glibc.malloc.mmap_threshold=16777216

test: ## Run the quick tests, which start their own PostgreSQL; ALL=1 adds the slow ones and the race detector (needs npm and python3)
ifeq ($(ALL),1)
	$(MAKE) --keep-going test-race test-plain
else
	$(TEST) -short -timeout 40m $(OVERLAP) $(PLAIN_PACKAGES) $(OTHER_PACKAGES)
	for m in $(SDK_MODULES); do (cd $$m && $(TEST) -short .) || exit 1; done
endif

test-race: ## Run the part of "make test ALL=1" that uses the race detector
	@$(if $(RACE),,.tools/test/missing 'the race detector, which is turned off or has no C compiler')
	failed=0; \
	$(TEST) $(RACE) -timeout 40m -skip '$(PLAIN_API_TESTS)' regent.local/regent/api || failed=1; \
	$(TEST) $(RACE) -timeout 40m $(RACE_PACKAGES) || failed=1; \
	$(TEST) $(RACE) -parallel 4 -run '$(GO_SCENARIOS)' ./api/sdk/internal/integration || failed=1; \
	exit $$failed

# The scenarios of the client libraries mostly wait, so more of them run at once than there are cores.
test-plain: ## Run the rest of "make test ALL=1"
	failed=0; \
	$(TEST) -timeout 40m -skip '^TestScenarios$$|$(UNUSUAL_SETTINGS)' $(PLAIN_PACKAGES) || failed=1; \
	$(if $(UNRACED_PACKAGES),$(TEST) -timeout 40m $(OVERLAP) $(UNRACED_PACKAGES) || failed=1;) \
	$(TEST) -timeout 40m -parallel 4 -run '^TestScenarios$$' -skip '$(GO_SCENARIOS)' ./api/sdk/internal/integration || failed=1; \
	$(TEST) -timeout 40m -run '$(PLAIN_API_TESTS)' ./api || failed=1; \
	for m in cmd/peers api/sdk/internal/sentrytest $(SDK_MODULES); do (cd $$m && $(TEST) .) || failed=1; done; \
	exit $$failed

# These tests mostly wait for leases and archive windows, so more of them run at once than there are cores.
test-compat: build extension ## Check that programs and data of every release still work (needs npm and python3)
	GO='$(GO)' REGENT_TEST_COMPAT=1 $(TEST) -timeout 40m -count=1 -parallel 8 ./cmd/internal/e2e/compat

test-cluster: build ## Fail over a Patroni cluster under load and account for every message (Linux; needs npm and python3)
	.tools/install/cluster
	dir=$$(GO='$(GO)' .tools/build/released) && kafka=$$(.tools/install/kafka) && \
		REGENT_RELEASED_DIR=$$dir REGENT_TEST_KAFKA_DIR=$$kafka $(GO) test -vet=off -timeout 90m -count=1 -v ./cmd/internal/e2e/cluster

test-kafka: build ## Test Kafka clients and tools, and compare responses with Apache Kafka's (needs npm and python3)
	dir=$$(.tools/install/kafka) && REGENT_TEST_KAFKA_DIR=$$dir $(GO) test -vet=off -timeout 90m -count=1 -v ./cmd/internal/e2e/interop

test-dist: ## Check make install, this platform's archive, and the wheels and npm packages (needs npm and python3)
	GO='$(GO)' .tools/test/dist

test-deploy: image ## Run the image, and check the files in docs/deploy (Linux; needs root, python3 and micromamba)
	GO='$(GO)' .tools/test/deploy

test-packages: ## Install the three clients into empty projects and run their examples (needs npm and python3)
	.tools/test/packages

test-sink: ## Test the archive against a real S3 server and DuckDB (needs python3)
	GO='$(GO)' .tools/test/sink

test-instructions: build ## Check that a push, a claim and a completion cost no more than recorded; RECORD=1 records new counts (installs valgrind on Debian)
	command -v valgrind >/dev/null || .tools/install/packages valgrind
	$(GO) -C cmd/peers build -o '$(CURDIR)/bin/peers' .
	bin/peers guard $(if $(filter 1,$(RECORD)),--record)

test-browser: build ## Test the web console in Chromium (needs npm; installs Chromium on Debian)
	.tools/test/browser

test-long: ## Run all tests at full size, including soaks and latency checks
	REGENT_TEST_LONG=1 $(GO) test -vet=off -timeout 2h -count=1 -p 1 ./...
	REGENT_TEST_LONG=1 $(MAKE) test-compat test-cluster test-kafka test-sink

test-model: ## Run only the model tests at full size
	REGENT_TEST_LONG=1 $(GO) test -vet=off -timeout 40m -count=1 -p 1 -run TestModel ./api/internal/waiting ./db ./api/sdk/internal/integration

test-matrix: ## Run all tests on PostgreSQL 16, 17 and 18 (needs micromamba)
	.tools/test/with-postgresql '$(MATRIX)' $(TEST) -count=1 -timeout 30m ./...

test-newest: ## Run the SQL tests on the newest supported PostgreSQL (needs micromamba)
	.tools/test/with-postgresql $(lastword $(MATRIX)) $(TEST) -count=1 -run '$(UNUSUAL_SETTINGS)|TestChanges' ./db

generate: ## Generate package db, the console's templates, the OpenAPI document and the SQL and CLI references
	$(TOOL) sqlc generate
	$(TEMPL)
	@mkdir -p .cache
	$(GO) run ./cmd/regent openapi > .cache/openapi.yaml
	mv .cache/openapi.yaml api/openapi.yaml
	$(GO) test -vet=off -count=1 ./cmd/internal/cli ./cmd/internal/e2e/doctest -run TestReference -update

sdk: ## Generate the clients in api/sdk from the OpenAPI document (needs npm and python3)
	GO='$(GO)' .tools/generate/sdk

references: ## Generate the references of the three clients in docs (needs npm and python3)
	GO='$(GO)' .tools/generate/references

site: ## Build the manual as a web site in bin/site, and check its links (needs python3)
	.tools/site/build

verify: ## Check that generated files and module files are current; changes nothing
	$(TOOL) sqlc diff
	$(TEMPL) -check
	@for f in db/*.sql.go; do \
		test ! -e "$$f" -o -e "sql/queries/$$(basename "$$f" .go)" || { echo "$$f: its queries are gone" >&2; exit 1; }; \
	done
	@mkdir -p .cache
	$(GO) run ./cmd/regent openapi > .cache/openapi.yaml
	diff -u api/openapi.yaml .cache/openapi.yaml
	@sha256sum --check --quiet api/sdk/openapi.sha256 || { echo 'the clients in api/sdk are out of date: run make sdk' >&2; exit 1; }
	$(GO) mod tidy -diff
	$(GO) -C .tools mod tidy -diff
	$(GO) -C .tools/test/compat mod tidy -diff
	$(GO) -C .tools/test/s3 mod tidy -diff
	@for m in $(MODULES); do echo "$(GO) -C $$m mod tidy -diff"; $(GO) -C "$$m" mod tidy -diff || exit 1; done

lint-go: ## Run gofmt, vet and staticcheck
	@bad=$$(find . \( -path './.[a-z]*' -o -path ./bin -o -name node_modules \) -prune -o -name '*.go' -exec gofmt -l {} +); test -z "$$bad" || { echo "gofmt: $$bad" >&2; exit 1; }
	$(GO) vet ./... $(COMPAT_PROGRAMS)
	$(TOOL) staticcheck ./... $(COMPAT_PROGRAMS)
	@for m in $(MODULES); do \
		echo "vet and staticcheck in $$m"; \
		(cd "$$m" && $(GO) vet ./... && $(TOOL) staticcheck ./...) || exit 1; \
	done

lint: lint-go ## Run those, plpgsql_check, the function rules, ruff, mypy, eslint, tsc and spectral, and check the references
	.tools/install/packages
	REGENT_LINT=1 $(GO) test -count=1 -run 'TestFunctionRules|TestPlpgsqlCheck' ./db/migrate
	.tools/lint/clients
	GO='$(GO)' .tools/generate/references --check
	@mkdir -p .cache/openapi
	$(GO) run ./cmd/regent openapi --openapi 3.0 -o json > .cache/openapi/3.0.json
	$(GO) run ./cmd/regent openapi --openapi 3.1 -o yaml > .cache/openapi/3.1.yaml
	@if npx --yes $(SPECTRAL) --version >/dev/null 2>&1; then \
		npx --yes $(SPECTRAL) lint --ruleset .tools/lint/spectral.yaml --fail-severity warn .cache/openapi/3.0.json .cache/openapi/3.1.yaml; \
	else .tools/test/missing 'linting the OpenAPI document needs npx and the npm registry'; fi

bench: build ## Compare with the released version and other queues (needs npm and python3); BENCH_LIST=1 lists the rows
	dir=$$(GO='$(GO)' .tools/build/released) && GO='$(GO)' .tools/build/bench . "$$dir" && bin/peers suite --released "$$dir"

extension: ## Write the PostgreSQL extension regent to bin/extension
	rm -rf bin/extension
	$(GO) run ./db/migrate/extension bin/extension
	@echo 'Install it with: cp bin/extension/* "$$(pg_config --sharedir)/extension/"'
	@echo 'then in psql:    CREATE EXTENSION regent; or ALTER EXTENSION regent UPDATE;'
