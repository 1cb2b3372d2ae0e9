# "make help" lists the targets. None of them needs a running server.

export GO ?= go
TOOL    := $(GO) tool -modfile=$(CURDIR)/.tools/go.mod
TEMPL   := $(TOOL) templ generate -path api/console/internal/ui
RUNNER  := $(GO) run ./cmd/internal/testrunner
VERSION := 0.$(shell sed -n 's/^const Release = //p' db/migrate/migrate.go).0
LDFLAGS := -X main.version=$(VERSION) -X main.commit=$(shell git rev-parse --short=12 HEAD 2>/dev/null)
PREFIX  ?= $(HOME)/.local
PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64
# The architecture of the image; empty means this machine's. A variable of this name in the environment is ignored.
ARCH    :=
# The folders whose Go tests run, as in "make test IN=db".
IN      := .
MODULES  = $(dir $(shell git ls-files '*go.mod'))
SPECTRAL := @stoplight/spectral-cli@6.17.1
STAGES  := ci site test-matrix test-race test-long test-compat-earlier test-cluster test-kafka-all \
	test-browser-all test-sink test-dist test-deploy test-instructions
MINUTES := 45
ONLY    :=

# With the same flag everywhere, builds, tests and linters share compiled packages.
export GOFLAGS += -trimpath
# By default, every process that is built with the race detector sleeps for a second before it exits.
export GORACE += atexit_sleep_ms=0

# Test databases are kept in memory if there is enough of it and TMPDIR is not set.
explore: export TMPDIR := $(shell .tools/test/scratch)
tes%: export TMPDIR := $(shell .tools/test/scratch)
# The compiler, the linker and the tests otherwise spend much of their time on garbage collection.
test test-slow test-long test-race test-matrix: export GOGC ?= 400
lint-go verify image test-compat test-compat-earlier: export GOGC ?= 200
# A new backend of PostgreSQL otherwise spends a tenth of its time on page faults.
test test-slow test-long test-race test-matrix: export GLIBC_TUNABLES ?= glibc.malloc.hugetlb=1:glibc.malloc.top_pad=4194304:glibc.malloc.mmap_threshold=16777216

.DEFAULT_GOAL := help
.PHONY: $(shell sed -n 's/^\([a-z-]*\):.*/\1/p' Makefile)

help:
	@awk -F ':.*## ' '/^## / { print "\n" substr($$0, 4) } /^[a-z-]+:.*## / { printf "  %-17s %s\n", $$1, $$2 }' Makefile

# Finds or installs PostgreSQL as "regent dev" does. If it cannot, make stops before the long build.
postgresql:
	@$(GO) run ./db/internal/postgresql >/dev/null

## Build and run

run: export REGENT_TEST_DSN :=
run: postgresql build ## Build and start Regent with its own PostgreSQL in ./.regent
	REGENT_KAFKA_PORT="$${REGENT_KAFKA_PORT-9092}" bin/regent dev

build: ## Build bin/regent
	$(GO) build -ldflags '$(LDFLAGS)' -o bin/regent ./cmd/regent

install: build ## Install regent into PREFIX/bin (default ~/.local/bin)
	install -d '$(DESTDIR)$(PREFIX)/bin'
	install -m 755 bin/regent '$(DESTDIR)$(PREFIX)/bin/regent'
	@case ":$$PATH:" in *':$(PREFIX)/bin:'*) ;; *) echo 'Add $(PREFIX)/bin to your PATH.' ;; esac

dist: build extension ## Write archives, wheels and npm packages, with checksums, to bin/dist (needs npm and python3)
	VERSION='$(VERSION)' GO_LDFLAGS='$(LDFLAGS)' .tools/build/dist $(PLATFORMS)

image: ## Write a container image to bin/image.tar, without Docker; ARCH=arm64 chooses the processor
	VERSION='$(VERSION)' GO_LDFLAGS='$(LDFLAGS)' .tools/build/image $(ARCH)

extension: ## Write the PostgreSQL extension regent to bin/extension
	rm -rf bin/extension
	$(GO) run ./db/migrate/extension bin/extension
	@echo 'Install it with: cp bin/extension/* "$$(pg_config --sharedir)/extension/"'
	@echo 'then in psql:    CREATE EXTENSION regent; or ALTER EXTENSION regent UPDATE;'

site: ## Build the manual as a web site in bin/site, and check its links (needs python3)
	.tools/site/build

bench: build ## Compare with the released version and other queues (needs npm and python3); BENCH_LIST=1 lists the rows
	dir=$$(.tools/build/released) && .tools/build/bench . "$$dir" && bin/peers suite --released "$$dir"

## Tiers of tests

test: postgresql ## Run the quick tests; IN=FOLDER runs only some
	@$(RUNNER) -tiers quick $(IN)

test-slow: postgresql ## Run the slow tests, without the quick ones (needs npm and python3)
	@$(RUNNER) -tiers slow $(IN)

ci: ## Run the checks of every commit, as .ci/run does, in up to 35 minutes (needs root, npm and python3)
	@.ci/run

test-release: ## Run CI and then each further stage once, with fixed seeds; STAGES='...' runs only some (also needs a C compiler and micromamba)
	@CI=true .tools/test/stages $(STAGES)

explore: postgresql build extension ## Try new seeds, full sizes, soaks and further combinations for MINUTES=45; ONLY=PATTERN chooses among them
	@parts=$$(.tools/test/explore-parts) && echo "$$parts" | grep -E -e '$(value ONLY)' | .tools/test/explore '$(MINUTES)'

## Further stages of CI

test-compat: postgresql build extension ## Check that the data and the programs of the latest release still work
	.tools/test/compat -skip '^Test(Earlier|Further)'
test-browser: ## Open every page of the web console in Chromium
test-kafka: ## Test the Kafka listener with kcat
test-packages: ## Install the three clients into empty projects and run their examples

## Further stages of test-release

test-matrix: ## Run the quick tests, migrations and costs on PostgreSQL 18, and the stored functions on 16, 17 and 19
	@.tools/test/with-postgresql 18 $(RUNNER) -tiers quick .
	@.tools/test/with-postgresql 18 $(RUNNER) -tiers slow db/migrate db/internal/cost
	@.tools/test/with-postgresql '16 17' $(RUNNER) -tiers quick db/internal/engine db/internal/races
	@CI= .tools/test/with-postgresql 19 $(RUNNER) -tiers quick db/internal/engine db/internal/races
	@CI= .tools/test/with-postgresql 19 $(RUNNER) -tiers slow db/internal/cost

# In the next two stages the clients' tests run alone, because they depend on real leases.
test-race: postgresql ## Test the server, maintenance and the Go client with the race detector
	@$(RUNNER) -race -tiers quick,slow api/internal workers
	@$(RUNNER) -race -tiers quick,slow -p 1 api/sdk/go
	@$(RUNNER) -race -tiers quick,slow -run 'TestScenarios|RunsAtLeastOnce/./^Go$$' api/sdk/internal/integration

test-long: postgresql ## Run the long tests: scenarios in the other kinds of worker, Django, Wagtail, deployments and short soaks
	@REGENT_TEST_LONG=1 $(RUNNER) -tiers long -p 1 $(IN)

test-compat-earlier: postgresql build extension ## Check that the data of every earlier release still opens, and further cases of the latest
	.tools/test/compat -run '^Test(Earlier|Further)'

test-cluster: ## Cause each kind of fault in a Patroni cluster under load, and account for every message
test-kafka-all: ## Test Kafka clients and tools, and compare responses with Apache Kafka's
test-browser-all: ## Run all tests of the web console in Chromium
test-sink: ## Test the archive against a real S3 server and DuckDB
test-dist: ## Check make install, this platform's archive, and the wheels and npm packages
test-deploy: image ## Run the image, and check the files in docs/deploy and the manual's recipes for migration tools
test-instructions: ## Check that a push, a claim and a completion cost no more than recorded; RECORD=1 records new counts
test-kafka test-browser test-cluster test-sink test-packages test-dist test-deploy test-instructions: postgresql build
	.tools/test/$(@:test-%=%)
test-kafka-all test-browser-all: postgresql build
	REGENT_TEST_LONG=1 .tools/test/$(word 2,$(subst -, ,$@))

## Generate and check

generate: ## Generate package db, the console's templates, the OpenAPI document, sql/schema.sql and the SQL and CLI references
	$(TOOL) sqlc generate
	$(TEMPL)
	@mkdir -p .cache
	$(GO) run ./cmd/regent openapi > .cache/openapi.yaml
	mv .cache/openapi.yaml api/openapi.yaml
	$(GO) test -vet=off -count=1 ./cmd/internal/cli ./cmd/internal/e2e/doctest -run TestReference -update

sdk: ## Generate the clients in api/sdk from the OpenAPI document (needs npm and python3)
	.tools/generate/sdk

references: ## Generate the references of the three clients in docs (needs npm and python3)
	.tools/generate/references

verify: postgresql ## Check that generated files and module files are current; changes nothing
	$(TOOL) sqlc diff
	$(TEMPL) -check
	$(GO) test -vet=off -count=1 ./cmd/internal/e2e/doctest -run TestReferenceOfTables
	@for f in db/*.sql.go; do \
		test ! -e "$$f" -o -e "sql/queries/$$(basename "$$f" .go)" || { echo "$$f: its queries are gone" >&2; exit 1; }; \
	done
	@mkdir -p .cache
	$(GO) run ./cmd/regent openapi > .cache/openapi.yaml
	diff -u api/openapi.yaml .cache/openapi.yaml
	@sha256sum --check --quiet api/sdk/openapi.sha256 || { echo 'the clients in api/sdk are out of date: run make sdk' >&2; exit 1; }
	@for m in $(MODULES); do echo "$(GO) -C $$m mod tidy -diff"; $(GO) -C "$$m" mod tidy -diff || exit 1; done

# The pattern ./... leaves out the programs in testdata. Some modules only pin tools, and have no package.
lint-go: ## Run gofmt, vet and staticcheck
	@bad=$$(find . \( -path './.[a-z]*' -o -path ./bin -o -name node_modules \) -prune -o -name '*.go' -exec gofmt -l {} +); test -z "$$bad" || { echo "gofmt: $$bad" >&2; exit 1; }
	@for m in $(MODULES); do ( \
		cd "$$m" && packages="./... $$(git ls-files 'testdata/compat/*/main.go' | sed 's|\(.*\)/main.go|./\1|')"; \
		test -n "$$($(GO) list -e -find ./... 2>/dev/null)" || exit 0; \
		echo "vet and staticcheck in $$m"; \
		$(GO) vet $$packages && $(TOOL) staticcheck $$packages \
	) || exit 1; done

lint: lint-go ## Run those, plpgsql_check, the function rules, ruff, mypy, eslint, tsc and spectral, and check the references
	.tools/install/packages
	REGENT_LINT=1 $(GO) test -vet=off -count=1 -run 'TestFunctionRules|TestPlpgsqlCheck' ./db/migrate
	.tools/lint/clients
	.tools/generate/references --check
	@mkdir -p .cache/openapi
	$(GO) run ./cmd/regent openapi --openapi 3.0 -o json > .cache/openapi/3.0.json
	$(GO) run ./cmd/regent openapi --openapi 3.1 -o yaml > .cache/openapi/3.1.yaml
	@if npx --yes $(SPECTRAL) --version >/dev/null 2>&1; then \
		npx --yes $(SPECTRAL) lint --ruleset .tools/lint/spectral.yaml --fail-severity warn .cache/openapi/3.0.json .cache/openapi/3.1.yaml; \
	else .tools/test/missing 'linting the OpenAPI document needs npx and the npm registry'; fi
